using System.Collections.Immutable;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Replication.Sync;

/// <summary>
/// The global tables that surveys and exchanges cover every time: those that were changed or written in the last
/// seconds, and those that wait for other regions. All others are covered in passes, which are rarer the more tables
/// there are. Thread-safe.
/// </summary>
internal sealed class BusyTables(ReplicatorParts parts)
{
    /// <summary>How long a table stays busy, so that every node of the other regions hears of it.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_passPausePerTable = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly Dictionary<ByteString, long> _own = [];

    /// <summary>Those that are busy in another region. Telling it so would keep them busy for ever.</summary>
    private readonly Dictionary<ByteString, long> _asked = [];

    private ImmutableDictionary<ByteString, TableEntry> _tables = ImmutableDictionary<ByteString, TableEntry>.Empty;
    private IReadOnlyList<TableDefinition> _absent = [];
    private long? _removedAt;

    /// <inheritdoc cref="RegionNews.IsAnyCreating"/>
    public bool IsAnyCreating => RegionNews.IsAnyCreating(Tables);

    /// <summary>The tables that may be waiting for something.</summary>
    public IEnumerable<TableEntry> Tables => List(withAsked: false) ?? parts.Catalog.Current.GlobalTables.Values;

    public void Note(ByteString table, bool isAsked = false)
    {
        lock (_gate)
        {
            (isAsked ? _asked : _own)[table] = parts.Time.GetTimestamp();
        }
    }

    /// <param name="passedAt">When the last pass began; null if one is needed.</param>
    public bool IsPassDue(long? passedAt) => passedAt is not { } last
        || (parts.Time.GetElapsedTime(last) is var since && since >= Duration
            && since >= s_passPausePerTable * parts.Catalog.Current.GlobalTables.Count);

    /// <returns>By ascending id. Null shortly after a table was removed, which only a pass can tell.</returns>
    public TableEntry[]? List(bool withAsked)
    {
        lock (_gate)
        {
            long now = parts.Time.GetTimestamp();
            Follow(parts.Catalog.Current, now);
            foreach ((ByteString id, long at) in _own.ToArray())
            {
                if (_tables.GetValueOrDefault(id) is { } table && IsWaiting(table.Definition))
                {
                    _own[id] = now;
                }
                else if (parts.Time.GetElapsedTime(at) > Duration)
                {
                    _own.Remove(id);
                }
            }

            foreach (ByteString id in _asked.Keys.Where(id => parts.Time.GetElapsedTime(_asked[id]) > Duration)
                .ToArray())
            {
                _asked.Remove(id);
            }

            return _removedAt is { } removed && parts.Time.GetElapsedTime(removed) <= Duration ? null :
            [
                .. _own.Keys.Union(withAsked ? _asked.Keys : []).Select(_tables.GetValueOrDefault).OfType<TableEntry>()
                    .OrderBy(static table => table.Schema.Id),
            ];
        }
    }

    private static bool IsWaiting(TableDefinition table)
        => table.DisassociatingSinceMs != 0 || table.UnconfirmedSettings.Count > 0
            || table.Global.Ownership is { Successor: not 0 }
            || table.Global.Replicas.Any(static one => one.ShownStatus() is TableReplicaStatus.Creating
                or TableReplicaStatus.Deleting);

    private void Follow(CatalogSnapshot catalog, long now)
    {
        if (!catalog.AbsentTables.SequenceEqual(_absent))
        {
            (_absent, _removedAt) = ([.. catalog.AbsentTables], now);
        }

        if (ReferenceEquals(catalog.GlobalTables, _tables))
        {
            return;
        }

        foreach ((ByteString id, TableEntry table) in catalog.GlobalTables)
        {
            if (!ReferenceEquals(table, _tables.GetValueOrDefault(id)))
            {
                _own[id] = now;
            }
        }

        _removedAt = _tables.Keys.All(catalog.GlobalTables.ContainsKey) ? _removedAt : now;
        _tables = catalog.GlobalTables;
    }
}
