using DynaCluster.Model;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Telemetry;

namespace DynaCluster.Node.Hosting;

/// <summary>Replaces the replica's store by a copy with the current data keys.</summary>
internal sealed partial class HostedReplica
{
    /// <returns>How long to wait before the next iteration.</returns>
    private async Task<TimeSpan> RebuildAsync(StoreRebuilder rebuilder, GroupReplica old)
    {
        long begun = Parts.Time.GetTimestamp();
        try
        {
            RebuiltStore copy;
            try
            {
                copy = await rebuilder.CopyAsync(old, composer.Replicas.All, Stopping);
            }
            catch (IOException failure)
            {
                return Postpone(rebuilder, failure.Message);
            }

            if (!await SwitchAsync(rebuilder, old, copy))
            {
                return Postpone(
                    rebuilder, "More was written during the copy than the log can keep. Reduce the write load.");
            }

            rebuilder.Problem = null;
            double seconds = Parts.Time.GetElapsedTime(begun).TotalSeconds;
            composer.Events.StoreRebuilt(Identity.Group, seconds);
            _backoff.Reset();
            return Limits.MaintenancePause;
        }
        finally
        {
            rebuilder.End();
        }
    }

    /// <summary>
    /// Closes the replica, switches to the copy and reopens the replica. This cannot be cancelled, and leaves the
    /// replica open whether or not the copy could be used.
    /// </summary>
    private async Task<bool> SwitchAsync(StoreRebuilder rebuilder, GroupReplica old, RebuiltStore copy)
    {
        using (copy.Hold)
        {
            if (old.IsServing)
            {
                using CancellationTokenSource timeout = new(Parts.Groups.HandOverDuration, Parts.Time);
                await old.HandOverAsync(timeout.Token);
            }

            _open = null;
            await composer.CloseAsync(old);
        }

        bool hasSwitched = await rebuilder.TrySwitchAsync(Identity.Group, copy);
        _saved = new(); // the new directory lacks the checks
        await ReopenAsync(founding: null);
        return hasSwitched;
    }

    private TimeSpan Postpone(StoreRebuilder rebuilder, string reason)
    {
        if (rebuilder.Problem is null)
        {
            composer.Events.RebuildPostponed(Identity.Group, reason);
        }

        rebuilder.Problem = reason;
        return _backoff.Next();
    }
}
