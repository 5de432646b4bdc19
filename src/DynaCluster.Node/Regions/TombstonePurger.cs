using System.Collections.Concurrent;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Regions;

/// <summary>
/// Purges tombstones that no region needs any more, according to the replicators' reports during one leadership.
/// </summary>
internal sealed class TombstonePurger(GroupCore core, RegionBounds bounds)
{
    private readonly ConcurrentDictionary<uint, ulong> _horizons = new();
    private readonly Dictionary<uint, ulong> _purged = [];

    /// <param name="horizon">Every region has all writes to the table with a version timestamp up to this time.</param>
    public void Raise(uint table, ulong horizon)
        => _horizons.AddOrUpdate(table, horizon, (_, known) => Math.Max(known, horizon));

    /// <summary>Purges in steps, so that the group can serve requests in between. Calls must not overlap.</summary>
    public async Task PurgeAsync(CancellationToken token)
    {
        ulong hold = HybridTime.Of((long)bounds.TombstoneHold.TotalMilliseconds);
        ulong expiry = core.Clock.ExpiryTime is { } now ? HybridTime.Of(now) : 0;
        foreach ((uint table, ulong reported) in _horizons.ToArray().OrderBy(static one => one.Key))
        {
            ulong horizon = Math.Min(reported, expiry);
            if (core.Schemas.Find(table) is not { Replication: not null } schema)
            {
                _horizons.TryRemove(table, out _);
                _purged.Remove(table);
            }
            else if (schema.Rewind == 0 && horizon > hold && horizon - hold > _purged.GetValueOrDefault(table))
            {
                await PurgeAsync(schema, horizon - hold, token);
            }
        }
    }

    private async Task PurgeAsync(TableSchema schema, ulong horizon, CancellationToken token)
    {
        // Tombstones are scheduled at the time of their staging or later, so none is added before the purged position.
        byte[] from = TombstoneKeys.TurnEdge(schema.Id, _purged.GetValueOrDefault(schema.Id));
        while (true)
        {
            TombstonePurge purge = new(new TableVersion(schema.Id, schema.Version), from, horizon, core.Events);
            PurgeAnswer answer = await core.Sequencer.SubmitAsync(purge).WaitAsync(token);
            if (answer.Error is not null)
            {
                return; // the next call retries
            }

            if (answer.Next is not { } next)
            {
                _purged[schema.Id] = horizon;
                return;
            }

            from = next;
        }
    }
}
