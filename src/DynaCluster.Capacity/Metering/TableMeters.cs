using System.Collections.Concurrent;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Metering;

/// <summary>The meters of the tables that this process has used, by table id. Thread-safe.</summary>
/// <param name="cells">The cells of each meter; by default one for each processor, up to eight.</param>
public sealed class TableMeters(CatalogView catalog, TimeProvider time, int? cells = null)
{
    private const int CellsMax = 8;
    private const long MinuteMs = 60_000;

    private readonly ConcurrentDictionary<uint, TableMeter> _meters = new();
    private readonly ConcurrentDictionary<uint, TableMeter> _active = new();
    private readonly long _begun = time.GetTimestamp();

    /// <summary>Whether a table is throttled for a part of the time, because the node is overloaded.</summary>
    public bool IsShedding
    {
        get => Volatile.Read(ref field);
        internal set => Volatile.Write(ref field, value);
    }

    internal int Cells { get; } = cells ?? Math.Min(Environment.ProcessorCount, CellsMax);

    /// <summary>Set when a table's report has become due earlier.</summary>
    internal AsyncSignal Changed { get; } = new();

    /// <summary>In no particular order. It includes deleted tables until their usage has been booked.</summary>
    internal IEnumerable<TableMeter> All => _meters.Select(static one => one.Value);

    /// <summary>The tables that are in use.</summary>
    internal IEnumerable<TableMeter> Active => _active.Select(static one => one.Value);

    /// <summary>A monotonic clock, so that a jump of the wall clock fills no bucket.</summary>
    internal long NowMs => (long)time.GetElapsedTime(_begun).TotalMilliseconds;

    internal long MsToNextMinute => MinuteMs - (time.GetUtcNow().ToUnixTimeMilliseconds() % MinuteMs);

    /// <returns>The meter with the table's current limits; null if the table does not exist.</returns>
    public TableMeter? Find(uint table)
    {
        CatalogSnapshot now = catalog.Current;
        return _meters.TryGetValue(table, out TableMeter? meter) ? meter.Follow(now)
            : now.Find(table) is { } entry ? _meters.GetOrAdd(table, new TableMeter(this, entry.Definition).Follow(now))
            : null;
    }

    /// <summary>For a request that has found its table, which may have been deleted since.</summary>
    public TableMeter Of(TableSchema table) => Find(table.Id) ?? _meters.GetOrAdd(
        table.Id,
        new TableMeter(this, new TableDefinition { Id = table.Id, Name = table.Name }).Follow(catalog.Current));

    internal void SetActive(TableMeter meter, bool isActive)
    {
        if (!isActive)
        {
            _active.TryRemove(meter.Definition.Id, out _);
        }
        else if (_active.TryAdd(meter.Definition.Id, meter))
        {
            Changed.Set();
        }
    }

    /// <summary>For a table that has been deleted.</summary>
    internal void Remove(TableMeter meter)
    {
        _meters.TryRemove(meter.Definition.Id, out _);
        SetActive(meter, isActive: false);
    }
}
