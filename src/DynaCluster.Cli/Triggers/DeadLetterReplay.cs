using System.Text;
using System.Text.Json;
using DynaCluster.Cli.Moving;

namespace DynaCluster.Cli.Triggers;

/// <summary>Delivers each dead letter once, as an event with one record.</summary>
internal sealed class DeadLetterReplay(ITriggerHandler handler, bool reportsItemFailures, ProgressLine progress)
{
    /// <summary>After this many failures, the remaining records are only counted.</summary>
    private const int FailuresMax = 1000;

    /// <summary>The keys of items whose later records must wait for one that failed.</summary>
    private readonly HashSet<string?> _blocked = [];
    private bool _isUnavailable;

    /// <returns>Whether every record was delivered.</returns>
    public async Task<bool> RunAsync(IDeadLetterStore store, CancellationToken token)
    {
        (long delivered, long total) = (0, 0);
        await store.DrainAsync(
            async record =>
            {
                bool isDelivered = await DeliverAsync(record, token);
                (delivered, total) = (delivered + (isDelivered ? 1 : 0), total + 1);
                progress.Show(() => $"replayed {delivered}, kept {total - delivered}");
                return isDelivered;
            },
            token);
        token.ThrowIfCancellationRequested();
        progress.Say($"Replayed {delivered} of {total} record(s) from {store.Name}."
            + (delivered < total ? " The others are kept. Fix the handler and replay again."
                : total == 0 ? " If you expected some, check that TABLE and --name are those of the trigger." : ""));
        return delivered == total;
    }

    private async Task<bool> DeliverAsync(JsonElement record, CancellationToken token)
    {
        JsonElement change = record.At("dynamodb");
        if (_isUnavailable || _blocked.Count == FailuresMax || _blocked.Contains(change.Text("Keys")))
        {
            return false;
        }

        try
        {
            HandlerResponse response = await handler.InvokeAsync(
                Encoding.UTF8.GetBytes($$"""{"Records":[{{record.GetRawText()}}]}"""), token);

            // A dead letter may be the last copy of its record, so a listed failure counts even without the option.
            bool isPartial = reportsItemFailures || response.ListsFailures;
            if (response.Evaluate([change.At("SequenceNumber").ToString()], isPartial).Error is not { } error)
            {
                return true;
            }

            progress.Say($"The handler failed at event {record.Text("eventID")}: {error}");
            _isUnavailable = response.IsUnavailable;
            _blocked.Add(change.Text("Keys"));
            return false;
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            return false; // lets the store save what was delivered so far
        }
    }
}
