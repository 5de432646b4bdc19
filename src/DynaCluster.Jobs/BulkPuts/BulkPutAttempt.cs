using DynaCluster.Archive.Buckets;
using DynaCluster.Archive.Stores;
using DynaCluster.Files;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Running;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.BulkPuts;

/// <summary>Continues a bulk put from its checkpoint: lists the input, writes the items and the reports, then writes
/// the manifest and ends the job.</summary>
internal sealed class BulkPutAttempt(
    JobContext context, BulkPutClaim claim, BulkPutCounts counts, CancellationToken token)
{
    private const int CheckpointTicks = 2;

    private long _checkpointAt;

    private Job Job => claim.Job;

    /// <summary>While the job's own node is a member, only a failure there counts. This node may see other files.
    /// </summary>
    private bool HasOtherOwner => Job.BulkPut.Node != context.Node
        && context.Catalog.Current.Nodes.GetValueOrDefault(Job.BulkPut.Node)?.State == NodeState.Active;

    /// <returns>DynamoDB's FailureCode and a message; null if the attempt should be repeated instead.</returns>
    public static (string Code, string Message)? FailureOf(Exception failure) => failure switch
    {
        JobFailedException { Code: var code } => (code, Shorten(failure.Message)),
        BucketException { Code: var code } => (code, Shorten(failure.Message)),
        IOException or ApiException or OperationCanceledException => null,
        _ => (ApiErrors.InternalFailure.Type, Shorten($"{failure.GetType().Name}: {failure.Message}")),
    };

    public async Task RunAsync()
    {
        BulkInput? input = null;
        BulkPutNote end = new() { Ends = true };
        try
        {
            input = await ListAsync();
            await claim.ClaimAsync();
            await LoadAsync(Verify(input), end);
        }
        catch (Exception failure) when (FailureOf(failure) is var (code, message))
        {
            if (input is null && (HasOtherOwner || context.Buckets is null) && !claim.IsEnding)
            {
                string owner = HasOtherOwner ? $"It waits for node {Job.BulkPut.Node}, which began it. " : "";
                throw new IOException(owner + message, failure);
            }

            (end.Claims, end.FailureCode, end.FailureMessage) = (input is null, code, message);
        }

        await claim.NoteAsync(end);
        string name = $"bulk put {Job.Id.Name}";
        if (Job.FailureCode.Length == 0)
        {
            context.Log.JobCompleted(name, Job.Table.Name, Job.Items);
        }
        else if (Job.FailureCode != BulkPutJob.Cancelled)
        {
            context.Log.JobFailed(null, name, Job.Table.Name, Job.FailureMessage);
            counts.CountFailedJob();
        }
    }

    private static string Shorten(string message) => InputException.Cut(message, BulkPutClaim.MessageLengthMax);

    private async Task<BulkInput> ListAsync()
    {
        if (context.Buckets is not { } buckets)
        {
            throw new JobFailedException(
                "S3NoSuchBucket", $"Node {context.Node} has no buckets. Start all nodes with the same --buckets.");
        }

        if (buckets.IsLocal && HasOtherOwner && Job.BulkPut.Progress.Listing.Length == 0)
        {
            throw new JobFailedException("S3NoSuchBucket", "No other node is known to have its directory.");
        }

        void Pause(Exception fault) => claim.PauseAsync(context.Settings.Tick, fault.Message).GetAwaiter().GetResult();
        Authorize([]);
        BulkInput input = await BucketImports.OnOwnThreadAsync(() => new BulkInput(buckets, Job, Pause, token));
        Authorize(Verify(input).Objects.Select(static one => one.Key));
        await RetryAsync(() => new BulkOutput(buckets, Job).CheckBucketAsync(token));
        return input;
    }

    /// <summary>Authorizes the listing, the reports and the reading of these objects.</summary>
    private void Authorize(IEnumerable<string> keys)
    {
        if (context.Router.AuthorizeObjects(Job, keys) is { } denial)
        {
            throw new JobFailedException(BucketException.AccessDenied, denial.Message);
        }
    }

    private BulkInput Verify(BulkInput input)
        => Job.BulkPut.Progress.Listing is { Length: > 0 } first && first != input.Listing
            ? throw new JobFailedException(
                BulkInput.ModifiedCode,
                $"The objects that node {context.Node} finds are not those with which the operation began. Leave the "
                + "input unchanged until the operation has ended.")
            : input;

    /// <param name="end">Receives the last progress, and the failure that unread bytes cause.</param>
    private async Task LoadAsync(BulkInput input, BulkPutNote end)
    {
        BulkOutput output = new(context.Buckets!, Job); // the input was listed there
        using BulkPutLedger ledger = new(context, Job, counts);
        BulkPutProgress progress = ledger.Progress;
        (progress.Listing, progress.TotalBytes) = (input.Listing, input.Bytes);
        await CheckpointAsync(ledger, output);
        await new BulkPutPump(context, claim, input, ledger, token).RunAsync(async () =>
        {
            if (ledger.HasFullReport
                || context.Time.GetElapsedTime(_checkpointAt) >= CheckpointTicks * context.Settings.Tick)
            {
                await CheckpointAsync(ledger, output);
                Authorize(input.Objects.Skip(progress.Object).Take(1).Select(static one => one.Key));
            }
        });
        end.Progress = progress; // the counters are kept even if the last report cannot be written
        await CheckpointAsync(ledger, output);

        // Programs that were written for DynamoDB expect to find a new operation in progress, and to cancel it.
        TimeSpan age = TimeSpan.FromMilliseconds(Math.Max(0, context.NowMs - Job.Id.CreatedAtMs));
        await context.DelayAsync(age < context.Settings.Tick ? context.Settings.Tick - age : TimeSpan.Zero, token);
        await RetryAsync(async () =>
        {
            await output.DeleteSurplusAsync(BulkOutput.Errors, progress.ErrorFiles, token);
            await output.DeleteSurplusAsync(BulkOutput.FalseConditions, progress.ConditionFiles, token);
            await output.PutManifestAsync(input, progress, Job.FailureCode == BulkInput.ModifiedCode, token);
        });
        if (progress.Unfinished.Count > 0)
        {
            end.FailureCode = "ValidationException";
            end.FailureMessage = Shorten(
                $"A record that cannot be parsed has ended {progress.Unfinished.Count:N0} of the input objects early, "
                + $"first {input.ArnOf(progress.Unfinished.Keys.Min())}. The reports in output/errors say why, and "
                + "manifest-files.json lists what was processed.");
        }
    }

    private async Task CheckpointAsync(BulkPutLedger ledger, BulkOutput output)
    {
        ledger.Progress.Sequence++;
        await RetryAsync(() => ledger.FlushAsync(output, token));
        await claim.NoteAsync(new BulkPutNote { Progress = ledger.Progress.Clone() });
        _checkpointAt = context.Time.GetTimestamp();
    }

    /// <summary>Retries a call to the output bucket, because a new attempt would write items again.</summary>
    private async Task RetryAsync(Func<Task> call)
    {
        while (true)
        {
            try
            {
                await call();
                return;
            }
            catch (IOException failure) when (failure is not BucketException)
            {
                await claim.PauseAsync(context.Settings.Tick, failure.Message);
            }
        }
    }
}
