using DynaCluster.Files.Bulk;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Running;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.BulkPuts;

/// <summary>Sends the puts of a batch of records, and retries them until each has a known outcome.</summary>
internal sealed class BatchWriter(JobContext context, BulkPutClaim claim, CancellationToken token)
{
    /// <param name="first">The position of the first record in the input.</param>
    /// <returns>For each record, the response, a false condition, or why the record is invalid.</returns>
    /// <exception cref="JobFailedException">The job cannot continue.</exception>
    public async Task<Outcome<WriteResponse>[]> WriteAsync(List<CheckedRecord> records, ulong first)
    {
        var results = new Outcome<WriteResponse>[records.Count];
        List<int> open = [.. Enumerable.Range(0, records.Count).Where(at => records[at].Put is not null)];
        uint bulkPut = claim.Job.Table.BulkPut; // 0 while an older version, which keeps no receipts, may serve
        open.ForEach(at => records[at].Put!.BulkPosition = // it is open
            bulkPut == 0 ? null : new BulkPosition { BulkPut = bulkPut, Record = first + (ulong)at });
        Backoff backoff = new(context.NewRandom(), context.Settings.Tick / 50, context.Settings.Tick);
        await claim.ConfirmAsync();
        for (bool isRepeated = claim.Job.BulkPut.Attempts > 1; ; isRepeated = true)
        {
            using CancellationTokenSource late = new(context.Settings.RequestDeadline, context.Time);
            using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
            ulong since = isRepeated && bulkPut == 0 ? HybridTime.Of(claim.Job.Id.CreatedAtMs) : 0;
            await Task.WhenAll(open.Select(
                async at => results[at] = await SendAsync(records[at].Put!, since, deadline.Token))); // it is open
            open.RemoveAll(at => IsFinal(results[at].Error));
            if (open.Count == 0)
            {
                return results;
            }

            await claim.PauseAsync(backoff.Next(), results[open[0]].Error!.Message); // it is not final
        }
    }

    /// <summary>The failure of the job that an error of its table causes.</summary>
    public static JobFailedException FailureOf(ApiError error) => new(
        "DynamoDB" + error.Type, error.Type == "ResourceNotFoundException" ? "The table was deleted." : error.Message);

    private static bool IsFinal(ApiError? error) => error?.Type switch
    {
        null or "ConditionalCheckFailedException" or "ValidationException" => true,
        "ResourceNotFoundException" or "ItemCollectionSizeLimitExceededException" => throw FailureOf(error),
        _ => false,
    };

    private async ValueTask<Outcome<WriteResponse>> SendAsync(WriteRequest put, ulong since, CancellationToken deadline)
    {
        try
        {
            // A group may still hold the request of an earlier round.
            return await context.Partitions.AskAsync(
                KeyCodec.HashOf(put.Key.Span),
                since == 0 ? put : new WriteRequest(put) { RepeatedSince = since },
                deadline);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return ApiErrors.InternalFailure;
        }
    }
}
