using System.Collections.Concurrent;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Regions;

/// <summary>
/// The lanes of a group during one leadership, and their progress. A lane is settled if its stored checkpoint is after
/// all of the table's data, so that no leader will send anything again. A table whose lanes are all settled is not read
/// again until it changes. Thread-safe.
/// </summary>
internal sealed class RegionLanes(GroupCore core)
{
    /// <summary>Records that are scanned to find the oldest change that a region has not received.</summary>
    private const int OldestChangeRecordsMax = 1_000;

    private readonly ConcurrentDictionary<(uint Table, uint Region), RegionLane> _lanes = new();
    private readonly ConcurrentQueue<uint> _reset = new();

    private readonly Lock _gate = new();

    /// <summary>The tables whose lanes are all settled, with their lowest checkpoint.</summary>
    private readonly Dictionary<uint, ChangeOffset> _settled = [];
    private readonly SortedSet<uint> _open = [];
    private GroupTables _seen = GroupTables.Empty;
    private long _seenIndex;

    /// <summary>A time up to which all of the group's writes are applied.</summary>
    public ulong Mark { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public RegionLane Of(uint table, uint region) => _lanes.GetOrAdd((table, region), _ => new RegionLane(core.Time));

    /// <summary>Call it after a checkpoint was reset.</summary>
    public void Unsettle(uint table)
    {
        _reset.Enqueue(table);
        core.Changes.Forget(table);
    }

    /// <summary>Any settled lane. It may wait for the disk.</summary>
    public ShippingState? FindSettled()
    {
        lock (_gate)
        {
            return Report([.. _settled.Keys.Take(1)]).Find(static state => state.IsSettled);
        }
    }

    public ShippingRecord? ReadIfSettled(uint table, uint region)
        => ShippingPositions.Read(core.State, table, region) is { } stored && IsSettled(table, stored) ? stored : null;

    public long BacklogBytes(uint table, ShippingPlace place)
        => TotalsOf(table).Bytes(TableTotals.ChangeLog) - (long)place.PassedBytes;

    /// <summary>Reads the lanes' progress, ordered by table and region. It may wait for the disk.</summary>
    /// <param name="tables">Those to report in addition to the tables that are not settled; null for all.</param>
    public List<ShippingState> Report(IEnumerable<uint>? tables)
    {
        ulong mark = Mark; // first, so that the reads below see every write up to it
        List<ShippingState> states = [];
        lock (_gate)
        {
            NoteChanges();
            foreach (uint table in _open.Union(tables ?? _settled.Keys).Order().ToArray())
            {
                states.AddRange(Examine(table, mark));
            }
        }

        return states;
    }

    private void NoteChanges()
    {
        (long applied, GroupTables now) = (core.State.AppliedIndex, core.State.Tables);
        _open.UnionWith(now.ChangedSince(_seen));
        while (_reset.TryDequeue(out uint table))
        {
            _open.Add(table);
        }

        if (applied != _seenIndex && _settled.Count > 0)
        {
            foreach ((uint table, ChangeTail tail) in core.State.ChangeTails)
            {
                if (_settled.TryGetValue(table, out ChangeOffset end) && tail.Newest >= end)
                {
                    _open.Add(table);
                }
            }
        }

        (_seenIndex, _seen) = (applied, now);
    }

    private List<ShippingState> Examine(uint table, ulong mark)
    {
        List<ShippingState> states = [];
        ChangeOffset? end = null;
        foreach (DestinationSchema destination in core.Schemas.Find(table)?.Replication?.Destinations ?? [])
        {
            if (ShippingPositions.Read(core.State, table, destination.Region) is { } stored)
            {
                states.Add(StateOf(table, destination.Region, stored, mark));
                ChangeOffset place = ShippingPositions.LogOf(stored.Place);
                end = end is null || place < end ? place : end;
            }
        }

        bool isOpen = states.Exists(static state => !state.IsSettled);
        if (!isOpen && end is { } lowest)
        {
            _settled[table] = lowest;
        }
        else
        {
            _settled.Remove(table);
        }

        _ = isOpen ? _open.Add(table) : _open.Remove(table);
        if (states.Exists(static state => !state.Place.Copied && state.ShippedBy == 0))
        {
            core.Changes.Forget(table); // a new schema resets a checkpoint without a change that would wake its lane
        }

        return states;
    }

    private ShippingState StateOf(uint table, uint region, ShippingRecord stored, ulong mark)
    {
        RegionLane lane = Of(table, region);
        ShippingPlace place = lane.Follow(stored.Place);
        bool isSettled = IsSettled(table, stored);
        ulong floor = Math.Max(stored.Floor, lane.RaiseFloor(place.Membership, isSettled ? mark : 0));

        // Read the totals after the checkpoint, so that they include every change before it.
        TableTotals totals = TotalsOf(table);
        long records = totals.Count(TableTotals.ChangeLog) - (long)place.PassedChanges;
        return new ShippingState
        {
            Table = table,
            Region = region,
            Place = place,
            PendingRecords = records,
            PendingBytes = records == 0 ? 0 : totals.Bytes(TableTotals.ChangeLog) - (long)place.PassedBytes,
            OldestAtMs = stored.Detached && !place.Copied
                ? HybridTime.Milliseconds(Math.Max(floor, place.Membership)) // the abandoned changes are newer
                : records != 0 ? OldestPendingCommitMs(table, place) : 0,
            Floor = floor,
            Detached = stored.Detached,
            ShippedBy = lane.Shipper,
            IsSettled = isSettled && records == 0,
        };
    }

    private bool IsSettled(uint table, ShippingRecord stored)
        => stored is { Place.Copied: true, Detached: false }
            && !(core.State.NewestChangeOf(table) >= ShippingPositions.LogOf(stored.Place))
            && BacklogBytes(table, stored.Place) == 0;

    private TableTotals TotalsOf(uint table)
        => TableTotals.Decode(core.State.Get(ColumnFamily.Meta, TableTotals.Key(table)));

    /// <summary>
    /// Returns the commit time of the oldest change after a checkpoint that the region must receive. If very many other
    /// changes precede it, returns the commit time of one of those.
    /// </summary>
    private long OldestPendingCommitMs(uint table, ShippingPlace place)
    {
        long oldest = 0;
        using IStorageCursor cursor = core.State.OpenCursor(
            ColumnFamily.Changes,
            ShippingPositions.LogOf(place).Key(table),
            new ChangeOffset(long.MaxValue, 0).Key(table),
            reverse: false);
        for (int scanned = 0; scanned < OldestChangeRecordsMax && cursor.MoveNext(); scanned++)
        {
            ChangeRecord record = new(cursor.Value);
            oldest = HybridTime.Milliseconds(record.CommittedAt);
            if (ChangeRecord.IsForRegions(record.Flags))
            {
                break;
            }
        }

        return oldest;
    }
}
