using System.Buffers;
using System.Collections.Concurrent;
using DynaCluster.Client.Errors;
using DynaCluster.Client.Streams;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Triggers;

/// <summary>The error handling parameters of an event source mapping. Null means no limit.</summary>
internal sealed record FailurePolicy(
    int? RetriesMax = null, TimeSpan? AgeMax = null, bool Bisects = false, bool ReportsItemFailures = false);

/// <summary>Invokes the handler until every record of a batch has succeeded or is a dead letter. Thread-safe.</summary>
internal sealed class BatchDelivery(
    ITriggerHandler handler, IDeadLetterStore deadLetters, FailurePolicy policy, TriggerStatus status,
    TimeProvider time)
{
    /// <summary>Events are large objects, so their buffers are reused. There is at most one for each shard.</summary>
    private readonly ConcurrentQueue<ArrayBufferWriter<byte>> _buffers = new();

    private volatile bool _hasWarned;

    public async Task DeliverAsync(StreamBatch batch, CancellationToken token)
    {
        ArrayBufferWriter<byte> payload = _buffers.TryDequeue(out ArrayBufferWriter<byte>? free) ? free : new();
        try
        {
            await DeliverAsync(batch, [.. batch.Records], payload, token);
            _buffers.Enqueue(payload);
        }
        finally
        {
            status.ClearPending(batch.ShardId);
        }
    }

    private async Task DeliverAsync(
        StreamBatch batch, StreamRecord[] records, ArrayBufferWriter<byte> payload, CancellationToken token)
    {
        (int failures, int pauses) = (0, 0);
        while ((records = await DropExpiredAsync(batch, records, token)).Length > 0)
        {
            status.SetPending(batch.ShardId, records[0]);
            int sent = LambdaEvent.Write(records, batch.StreamArn, payload);
            HandlerResponse response = await handler.InvokeAsync(payload.WrittenMemory, token);
            (int succeeded, string? error) = response.Evaluate(
                [.. records.Take(sent).Select(static record => record.SequenceNumber)], policy.ReportsItemFailures);
            WarnOfIgnoredFailures(response);
            if (succeeded > 0)
            {
                batch.MarkProcessed(records[succeeded - 1]);
                status.Count(TriggerCounter.Delivered, succeeded);
                (records, failures, pauses) = (records[succeeded..], 0, 0);
            }

            if (error is null)
            {
                continue;
            }

            token.ThrowIfCancellationRequested();
            status.Report(TriggerCounter.HandlerFailures, $"The handler failed at event {records[0].EventId}: {error}");
            int failed = sent - succeeded;
            if (!response.IsUnavailable && policy.Bisects && failed > 1)
            {
                // A partial response has already split the batch. Splitting does not count as a retry.
                int half = succeeded > 0 ? 0 : failed / 2;
                await DeliverAsync(batch, records[..half], payload, token);
                records = records[half..];
            }
            else if (!response.IsUnavailable && ++failures > policy.RetriesMax)
            {
                await GiveUpAsync(batch, records[..failed], $"RetryAttemptsExhausted: {error}", token);
                (records, failures, pauses) = (records[failed..], 0, 0);
            }
            else
            {
                await PauseAsync(pauses++, token);
            }
        }
    }

    private void WarnOfIgnoredFailures(HandlerResponse response)
    {
        if (!policy.ReportsItemFailures && !_hasWarned && response.ListsFailures)
        {
            _hasWarned = true;
            status.Warn(
                "The handler returned batchItemFailures, but those records count as delivered. To retry them, add "
                + "--report-batch-item-failures.");
        }
    }

    private async Task<StreamRecord[]> DropExpiredAsync(
        StreamBatch batch, StreamRecord[] records, CancellationToken token)
    {
        long? oldest = (time.GetUtcNow() - policy.AgeMax)?.ToUnixTimeSeconds();
        int expired = records.TakeWhile(record => record.CreationSeconds < oldest).Count();
        if (expired > 0)
        {
            await GiveUpAsync(batch, records[..expired], "RecordAgeExceeded", token);
        }

        return records[expired..];
    }

    /// <summary>The shard waits until the dead letters are durable, so that no checkpoint passes them first.</summary>
    private async Task GiveUpAsync(StreamBatch batch, StreamRecord[] records, string reason, CancellationToken token)
    {
        status.SetPending(batch.ShardId, records[0]);
        for (int pauses = 0; ; pauses++)
        {
            try
            {
                await deadLetters.AddAsync(
                    records.Select(record => LambdaEvent.RecordOf(record, batch.StreamArn)), reason, token);
                break;
            }
            catch (Exception failure) when (failure is DynaException or IOException or UnauthorizedAccessException)
            {
                status.Report(
                    TriggerCounter.Errors,
                    $"Cannot write to {deadLetters.Name}, so {batch.ShardId} waits until you fix this: "
                    + failure.Message);
                await PauseAsync(pauses, token);
            }
        }

        batch.MarkProcessed(records[^1]);
        status.Report(
            TriggerCounter.DeadLetters,
            $"Moved {records.Length} record(s) to {deadLetters.Name} ({reason}). Deliver them later with --replay.",
            records.Length);
    }

    private Task PauseAsync(int earlierPauses, CancellationToken token)
        => Task.Delay(TimeSpan.FromSeconds(Math.Min(10, 0.1 * Math.Pow(2, earlierPauses))), time, token);
}
