using System.Collections;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Catalog;

/// <summary>
/// The tables of a catalog, ascending by ordinal name. Immutable. A changed copy shares almost everything with the
/// original, so a change costs about the same for any number of tables.
/// </summary>
public sealed class CatalogTables : IReadOnlyList<TableEntry>
{
    /// <summary>About ten tables share a bucket when the catalog is full.</summary>
    private const int Buckets = 256;

    private static readonly Comparer<TableEntry> s_order = Comparer<TableEntry>.Create(
        static (x, y) => string.CompareOrdinal(x.Definition.Name, y.Definition.Name));

    private TableEntry[] _sorted = [];
    private TableEntry[]?[] _byName = new TableEntry[Buckets][];
    private TableEntry[]?[] _byId = new TableEntry[Buckets][];
    private TableEntry[] _unfinished = [];
    private TableEntry[] _protected = [];
    private TableEntry[] _scaled = [];
    private TableEntry[] _expiring = [];

    private CatalogTables()
    {
    }

    public static CatalogTables Empty { get; } = new();

    public int Count => _sorted.Length;

    /// <summary>The tables that are being created, changed or deleted.</summary>
    public IReadOnlyList<TableEntry> Unfinished => _unfinished;

    /// <summary>The tables with point-in-time recovery or a backup schedule.</summary>
    public IReadOnlyList<TableEntry> Protected => _protected;

    /// <summary>The tables that have a scaling target, or a GSI with one.</summary>
    public IReadOnlyList<TableEntry> Scaled => _scaled;

    /// <summary>The tables that have or had a time to live.</summary>
    public IReadOnlyList<TableEntry> Expiring => _expiring;

    /// <summary>The tables that other regions have or had as well, by their global ids.</summary>
    public ImmutableDictionary<ByteString, TableEntry> Global { get; private set; }
        = ImmutableDictionary<ByteString, TableEntry>.Empty;

    public TableEntry this[int index] => _sorted[index];

    public TableEntry? Find(ReadOnlySpan<char> name)
    {
        foreach (TableEntry table in _byName[BucketOf(name)] ?? [])
        {
            if (name.SequenceEqual(table.Definition.Name))
            {
                return table;
            }
        }

        return null;
    }

    public TableEntry? Find(uint id)
    {
        foreach (TableEntry table in _byId[id % Buckets] ?? [])
        {
            if (table.Definition.Id == id)
            {
                return table;
            }
        }

        return null;
    }

    /// <summary>The entry for a definition: the existing one if the table has not changed.</summary>
    public TableEntry EntryOf(TableDefinition definition)
        => Find(definition.Id) is { } known && known.Definition.Equals(definition)
            ? known
            : new TableEntry(definition, TableSchemas.From(definition));

    /// <param name="removed">Entries of this instance.</param>
    /// <param name="stored">Each replaces the table of its name, if there is one.</param>
    public CatalogTables With(IEnumerable<TableEntry> removed, IEnumerable<TableEntry> stored)
    {
        CatalogTables next = (CatalogTables)MemberwiseClone();
        (next._byName, next._byId) = ([.. _byName], [.. _byId]);
        foreach (TableEntry table in removed)
        {
            next.Change(table, isAdded: false);
        }

        foreach (TableEntry table in stored)
        {
            if (next.Find(table.Definition.Name) is { } old)
            {
                next.Change(old, isAdded: false);
            }

            next.Change(table, isAdded: true);
        }

        return next;
    }

    /// <summary>Compares only the buckets that the two instances do not share.</summary>
    public (List<TableEntry> Stored, List<uint> Removed) ChangesSince(CatalogTables earlier)
    {
        (List<TableEntry> stored, List<uint> removed) = ([], []);
        foreach ((TableEntry[]? now, TableEntry[]? then)
            in _byId.Zip(earlier._byId).Where(static pair => pair.First != pair.Second))
        {
            stored.AddRange(now?.Where(table => !ReferenceEquals(earlier.Find(table.Definition.Id), table)) ?? []);
            removed.AddRange(then?.Select(static table => table.Definition.Id).Where(id => Find(id) is null) ?? []);
        }

        stored.Sort(s_order);
        return (stored, removed);
    }

    public IEnumerator<TableEntry> GetEnumerator() => ((IEnumerable<TableEntry>)_sorted).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static int BucketOf(ReadOnlySpan<char> name)
        => (int)(XxHash3.HashToUInt64(MemoryMarshal.AsBytes(name)) % Buckets);

    private static void Change(ref TableEntry[] sorted, TableEntry table, bool isAdded)
    {
        int at = Array.BinarySearch(sorted, table, s_order);
        sorted = isAdded
            ? [.. sorted.AsSpan(0, ~at), table, .. sorted.AsSpan(~at)]
            : [.. sorted.AsSpan(0, at), .. sorted.AsSpan(at + 1)];
    }

    private static void Change(TableEntry[]?[] buckets, int bucket, TableEntry table, bool isAdded)
    {
        TableEntry[] tables = buckets[bucket] ?? [];
        Change(ref tables, table, isAdded);
        buckets[bucket] = tables;
    }

    private void Change(TableEntry table, bool isAdded)
    {
        TableDefinition definition = table.Definition;
        Change(ref _sorted, table, isAdded);
        Change(_byName, BucketOf(definition.Name), table, isAdded);
        Change(_byId, (int)(definition.Id % Buckets), table, isAdded);
        if (TableFacts.IsUnfinished(definition))
        {
            Change(ref _unfinished, table, isAdded);
        }

        if (definition is { RecoveryPeriodDays: > 0 } or { BackupSchedule: not null } or { RecoveryWindow: not null })
        {
            Change(ref _protected, table, isAdded);
        }

        if (CapacityResource.AllOf(definition).Any(static one => (one.Target(false) ?? one.Target(true)) is not null))
        {
            Change(ref _scaled, table, isAdded);
        }

        if (definition.Ttl is not null)
        {
            Change(ref _expiring, table, isAdded);
        }

        if (definition.Global is { Id: var id })
        {
            Global = isAdded ? Global.SetItem(id, table) : Global.Remove(id);
        }
    }
}

/// <summary>
/// A table's definition and the schema built once from it. The definition is shared and must not be modified.
/// </summary>
public sealed record TableEntry(TableDefinition Definition, TableSchema Schema);
