using System.Collections.Immutable;

namespace DynaCluster.Storage.Partitions;

/// <param name="Schema">The schema bytes from the SchemaChange entry. Must not be modified.</param>
public sealed record GroupTable(uint Id, uint Version, ReadOnlyMemory<byte> Schema);

/// <summary>The tables that a group knows, at one applied index. Immutable.</summary>
public sealed record GroupTables
{
    private const int LatestMax = 32;

    private long _changes;
    private uint[] _latest = [];

    public static GroupTables Empty { get; } = new();

    public ImmutableDictionary<uint, GroupTable> Known { get; init; } = ImmutableDictionary<uint, GroupTable>.Empty;

    public ImmutableHashSet<uint> Dropped { get; init; } = [];

    public GroupTable? Find(uint table) => Known.GetValueOrDefault(table);

    /// <summary>The tables that may have been added, changed or dropped since an earlier state of the same group.
    /// </summary>
    public IEnumerable<uint> ChangedSince(GroupTables earlier)
        => _changes - earlier._changes is var count && count <= _latest.Length
            ? _latest.TakeLast((int)count)
            : Known.Values.Where(table => !ReferenceEquals(table, earlier.Find(table.Id))).Select(table => table.Id)
                .Concat(Dropped.Where(table => !earlier.Dropped.Contains(table)));

    internal static GroupTables Of(List<GroupTable> known, List<uint> dropped) => new()
    {
        _changes = known.Count + dropped.Count,
        Known = known.ToImmutableDictionary(static table => table.Id),
        Dropped = [.. dropped],
    };

    internal GroupTables With(GroupTable table) => Changed(table.Id) with { Known = Known.SetItem(table.Id, table) };

    internal GroupTables WithDropped(uint table)
        => Changed(table) with { Known = Known.Remove(table), Dropped = Dropped.Add(table) };

    private GroupTables Changed(uint table)
        => this with { _changes = _changes + 1, _latest = [.. _latest.TakeLast(LatestMax - 1), table] };
}
