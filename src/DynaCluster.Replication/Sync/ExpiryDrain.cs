using DynaCluster.Protocol;

namespace DynaCluster.Replication.Sync;

/// <summary>
/// Finds out when the other regions have received everything that TTL deleted here under an earlier setting. After all
/// groups have applied the present setting, it notes where each lane's changes end, and waits until the lanes have
/// passed those positions. One task calls <see cref="Note"/>; any task may read.
/// </summary>
internal sealed class ExpiryDrain(TableTtl ttl)
{
    private readonly Dictionary<(uint Group, uint Region, long Begun), ulong> _ends = [];
    private volatile bool _isDone;

    public TableTtl Ttl => ttl;

    public bool IsDone => _isDone;

    /// <summary>Whether all groups of the table's region have applied its TTL setting.</summary>
    public static bool IsApplied(TableDefinition table)
        => table.Ttl is not { Status: TtlStatus.Enabling or TtlStatus.Disabling };

    /// <param name="lanes">The states of all groups, requested after they had applied the setting.</param>
    public void Note(IEnumerable<(uint Group, ShippingState State)> lanes)
    {
        if (_isDone)
        {
            return;
        }

        bool hasPassed = true;
        foreach ((uint group, ShippingState state) in lanes)
        {
            (uint, uint, long) lane = (group, state.Region, state.Place.Begun);
            _ends.TryAdd(lane, state.Place.PassedChanges + (ulong)state.PendingRecords);
            hasPassed &= state.Place.PassedChanges >= _ends[lane] && (state.Place.Copied || !state.Detached);
        }

        _isDone = hasPassed;
    }
}
