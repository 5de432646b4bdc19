using DynaCluster.Archive.Buckets;
using DynaCluster.Files.Bulk;
using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.BulkPuts;

/// <summary>Reads the records of a bulk put from its checkpoint on, and keeps several batches of writes in flight.
/// </summary>
internal sealed class BulkPutPump(
    JobContext context, BulkPutClaim claim, BulkInput input, BulkPutLedger ledger, CancellationToken token)
{
    private const int BatchRecordsMax = 128;
    private const int BatchBytesMax = 256 * 1024;
    private const int StandardBatches = 4;

    /// <summary>A record's position has its object's number above these bits.</summary>
    private const int RecordBits = 40;
    private const int AcceleratedBatches = 16;

    /// <summary>Each false condition may return a stored item of 400 KB, however small its record is.</summary>
    private const int BatchesWithOldItems = 2;

    private readonly BatchWriter _writer = new(context, claim, token);
    private readonly WriteRateLimit _rate = new(context, claim.Job.BulkPut.Request.MaxWriteRequestUnits);
    private readonly Queue<Sent> _sent = new();

    /// <summary>Returns when the input has ended, or the job is marked as cancelled or failed. Unless a write has
    /// failed, the ledger then has every record that was sent.</summary>
    /// <param name="advanced">Awaited whenever the ledger has grown.</param>
    public async Task RunAsync(Func<Task> advanced)
    {
        try
        {
            long skipped = ledger.Progress.ObjectRecords;
            for (int at = ledger.Progress.Object; at < input.Objects.Count && !claim.IsEnding; at++, skipped = 0)
            {
                await SendObjectAsync(at, skipped, advanced);
            }

            await SettleAsync(0, advanced);
        }
        catch (Exception failure) when (BulkPutAttempt.FailureOf(failure) is var (code, message))
        {
            // From now on, the writes in flight do not retry for ever.
            await claim.NoteAsync(new BulkPutNote { FailureCode = code, FailureMessage = message });
            await WaitForWritesAsync();
            while (_sent.TryDequeue(out Sent? sent) && sent.Results.IsCompletedSuccessfully)
            {
                ledger.Add(sent.Batch, await sent.Results, input.ArnOf(ledger.Progress.Object));
            }
        }
        finally
        {
            await WaitForWritesAsync();
        }
    }

    /// <summary>Ignores their failures, because an earlier one has ended the work.</summary>
    private Task<Task> WaitForWritesAsync()
        => Task.WhenAny((Task)Task.WhenAll(_sent.Select(static sent => sent.Results)));

    private async Task SendObjectAsync(int at, long skipped, Func<Task> advanced)
    {
        using BulkRecordReader reader = input.Open(at);
        ulong position = ((ulong)at << RecordBits) + (ulong)skipped;
        for (bool isLast = false; !isLast && !claim.IsEnding; skipped = 0)
        {
            RecordBatch batch = await BucketImports.OnOwnThreadAsync(
                () => Read(reader, skipped, input.Objects[at].Length));
            isLast = batch.IsLastOfObject;
            int inFlight = batch.Records.Exists(static one => one.Put is { OldItemOnFailedCondition: true })
                ? BatchesWithOldItems
                : claim.Job.BulkPut.IsAccelerated ? AcceleratedBatches : StandardBatches;
            await SettleAsync(inFlight - 1, advanced);
            await context.Host.WaitWhileStrainedAsync(token);
            long units = batch.LeastUnits;
            await _rate.TakeAsync(units, token);
            _sent.Enqueue(new Sent(batch, units, _writer.WriteAsync(batch.Records, position)));
            position += (ulong)batch.Records.Count;
        }
    }

    /// <param name="skipped">The records that are passed first, because the checkpoint includes them.</param>
    private RecordBatch Read(BulkRecordReader reader, long skipped, long objectBytes)
    {
        for (; skipped > 0 && reader.Next() is not null; skipped--)
        {
            token.ThrowIfCancellationRequested();
        }

        List<BulkRecord> records = [];
        for (int bytes = 0; records.Count < BatchRecordsMax && bytes < BatchBytesMax && reader.Next() is { } record;)
        {
            records.Add(record);
            bytes += record.Error is null ? record.Json.Length : BatchBytesMax;
        }

        Outcome<List<CheckedRecord>> valid = context.Router.CheckRecords(claim.Job, records);
        List<CheckedRecord> batch = valid.Error is { } error ? throw BatchWriter.FailureOf(error) : valid.Value;
        return batch.Count == 0 || records[batch.Count - 1].IsLast
            ? new RecordBatch(batch, objectBytes) { IsLastOfObject = true }
            : new RecordBatch(batch, records[batch.Count - 1].End)
            {
                IsLastOfObject = batch[^1].EndsObject,
                LeavesUnread = batch[^1].EndsObject,
            };
    }

    /// <summary>Adds the oldest batches to the ledger, until the others are no more than a number and unfinished.
    /// </summary>
    private async Task SettleAsync(int left, Func<Task> advanced)
    {
        while (_sent.TryPeek(out Sent? sent) && (_sent.Count > left || sent.Results.IsCompleted))
        {
            Outcome<WriteResponse>[] results = await sent.Results;
            _sent.Dequeue();
            _rate.Add(Math.Max(0, ledger.Add(sent.Batch, results, input.ArnOf(ledger.Progress.Object)) - sent.Units));
            await advanced();
        }
    }

    /// <param name="Units">What the rate limit has already counted.</param>
    private sealed record Sent(RecordBatch Batch, long Units, Task<Outcome<WriteResponse>[]> Results);
}
