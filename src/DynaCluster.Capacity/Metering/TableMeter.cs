using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Metering;

/// <summary>
/// Counts the requests and units of one table and its GSIs in this process, and admits requests while the router's
/// allowance lasts. A request reads a flag and adds to its processor's cell; it takes the lock only when that cell has
/// used its part of the grant. Thread-safe.
/// </summary>
public sealed partial class TableMeter
{
    private readonly Lock _lock = new();
    private readonly TableMeters _owner;

    /// <summary>The table itself comes first.</summary>
    private volatile ResourceMeter[] _resources = [];

    /// <summary>Deleted GSIs whose usage has not been booked yet.</summary>
    private ResourceMeter[] _retired = [];
    private long _revision = -1;
    private long _turn;
    private int _interval;

    internal TableMeter(TableMeters owner, TableDefinition table) => (_owner, Definition) = (owner, table);

    /// <summary>The table as it was when the meter was last used. It must not be modified.</summary>
    public TableDefinition Definition { get; private set; }

    public ThroughputMode Mode { get; private set; }

    /// <summary>Set and cleared while the node is overloaded and the table is above its fair share.</summary>
    public bool IsShed
    {
        get => Volatile.Read(ref field);
        internal set => Volatile.Write(ref field, value);
    }

    internal IReadOnlyList<ResourceMeter> Resources => _resources;

    /// <summary>Counts a request, whether or not it will be admitted.</summary>
    /// <param name="index">The id of the index that it reads, or 0. An LSI counts as its table.</param>
    public void Count(MeteredOperation operation, uint index = 0)
        => Of(index).Cells.Add(Slots.Requests(operation), 1);

    /// <summary>Decides whether a request, or an item of a batch, may start.</summary>
    /// <param name="pendingUnits">What the earlier items of the same batch will cost.</param>
    /// <returns>Null if it may.</returns>
    public Throttle? Admit(uint index, bool isWrite, double pendingUnits = 0)
    {
        if (IsShed)
        {
            return ThrottleOf(Of(index), ThrottleCause.Overload);
        }

        if (_interval is var interval and > 0 && Interlocked.Increment(ref _turn) % interval == 0)
        {
            // The error that the table would return if it were really over its limit.
            BucketLimit limit = Of(index)[isWrite].Limit;
            return ThrottleOf(Of(index), limit.Rate > 0 ? limit.Cause : ThrottleCause.KeyRange);
        }

        return FindExhausted(index, isWrite, pendingUnits);
    }

    /// <summary>Checks only the allowance, for the further parts of a request that has been admitted.</summary>
    public Throttle? FindExhausted(uint index, bool isWrite, double pendingUnits = 0)
    {
        if (!_isActive)
        {
            Activate();
        }

        ResourceMeter resource = Of(index);
        Allowance allowance = resource[isWrite];
        return allowance.IsExhausted || (pendingUnits > 0 && allowance.Left <= 2 * pendingUnits)
            ? ThrottleOf(resource, allowance.Limit.Cause)
            : null;
    }

    /// <summary>Tells the group's leader which GSIs have no write capacity left.</summary>
    public void AddExhaustedIndexes(WriteRequest request)
    {
        ResourceMeter[] resources = _resources;
        for (int i = 1; i < resources.Length; i++)
        {
            if (resources[i][isWrite: true].IsExhausted)
            {
                request.ExhaustedIndexes.Add(resources[i].Id);
            }
        }
    }

    public void Charge(MeteredOperation operation, uint index, bool isWrite, double units)
    {
        ResourceMeter resource = Of(index);
        long halves = (long)(2 * units);
        long[] cell = resource.Cells.Own;
        Interlocked.Add(ref cell[Slots.Halves(operation, isWrite)], halves);
        if (Interlocked.Add(ref cell[Slots.Spent(isWrite)], halves) >= Volatile.Read(ref cell[Slots.Mark(isWrite)]))
        {
            Review(resource[isWrite]);
        }

        if (!_isActive)
        {
            Activate();
        }
    }

    /// <summary>Counts read units that the cache has saved.</summary>
    public void Save(MeteredOperation operation, uint index, double units)
    {
        if (units > 0)
        {
            Of(index).Cells.Add(Slots.SavedHalves(operation), (long)(2 * units));
        }
    }

    /// <summary>Counts the billed bytes of a search, or of writes to vector indexes. No limit applies to them.
    /// </summary>
    public void ChargeVectors(MeteredOperation operation, long bytes)
    {
        if (bytes > 0)
        {
            _resources[0].Cells.Add(Slots.VectorBytes(operation), bytes);
        }
    }

    public void CountReturned(uint index, long items) => Of(index).Cells.Add(Slots.ReturnedItems, items);

    public void CountFailedCondition() => _resources[0].Cells.Add(Slots.FailedConditions, 1);

    /// <summary>Counts a request, or an item of a batch, that this router or a group has throttled.</summary>
    /// <returns>The throttle with the cause of the limit, which a group that rejects a write for a GSI does not know.
    /// </returns>
    public Throttle CountThrottled(MeteredOperation operation, Throttle throttle, bool isWrite)
    {
        ResourceMeter resource = Of(throttle.Index);
        ThrottleCause cause = throttle.Cause == ThrottleCause.Provisioned && resource[isWrite].Limit.Rate > 0
            ? resource[isWrite].Limit.Cause
            : Enum.IsDefined(throttle.Cause) ? throttle.Cause : ThrottleCause.Overload;
        resource.Cells.Add(Slots.Throttled(operation), 1);
        resource.Cells.Add(Slots.Throttled(cause, isWrite), 1);
        if (!_isActive)
        {
            Activate();
        }

        return ThrottleOf(resource, cause);
    }

    /// <summary>An unknown index, such as one that has just been deleted, counts as its table.</summary>
    internal ResourceMeter Of(uint index)
    {
        ResourceMeter[] resources = _resources;
        for (int i = 1; index >= GlobalIndexSchema.FirstId && i < resources.Length; i++)
        {
            if (resources[i].Id == index)
            {
                return resources[i];
            }
        }

        return resources[0];
    }

    /// <summary>Takes over the limits of a newer catalog.</summary>
    internal TableMeter Follow(CatalogSnapshot catalog)
    {
        if (Volatile.Read(ref _revision) >= catalog.Revision)
        {
            return this;
        }

        lock (_lock)
        {
            if (_revision < catalog.Revision)
            {
                Configure(catalog.Find(Definition.Id)?.Definition ?? Definition, catalog);
                Volatile.Write(ref _revision, catalog.Revision);
            }
        }

        return this;
    }

    /// <summary>The meters that may have usage to book. Those of deleted GSIs are returned only once.</summary>
    internal ResourceMeter[] TakeBookable()
    {
        lock (_lock)
        {
            (ResourceMeter[] all, _retired) = ([.. _resources, .. _retired], []);
            return all;
        }
    }

    private void Configure(TableDefinition table, CatalogSnapshot catalog)
    {
        _routers = Math.Max(1, catalog.Nodes.Values.Count(
            static node => node is { State: NodeState.Active, HttpAddress.Length: > 0 }));
        _interval = CapacityTags.IntervalOf(table);
        if (ReferenceEquals(table, Definition) && Mode == catalog.ModeOf(table) && _resources.Length > 0)
        {
            return;
        }

        (Definition, Mode) = (table, catalog.ModeOf(table));
        List<ResourceMeter> meters = [];
        foreach (CapacityResource resource in CapacityResource.AllOf(table))
        {
            ResourceMeter meter = Array.Find(_resources, one => one.Id == resource.Id) ?? new(resource, _owner.Cells);
            meter.KeyRanges = Mode == ThroughputMode.Strict ? resource.KeyRanges : 0;
            meter.Insights = resource.State.Insights is { IsEnabled: true } insights ? insights : null;
            foreach (bool isWrite in (bool[])[false, true])
            {
                meter[isWrite].SetLimit(BucketLimit.Of(resource, isWrite, Mode), _routers);
                meter[isWrite].Review();
            }

            meters.Add(meter);
        }

        _retired = [.. _retired, .. _resources.Except(meters)];
        _resources = [.. meters];
        ReportBy(0);
    }

    private Throttle ThrottleOf(ResourceMeter resource, ThrottleCause cause)
        => new(cause, Definition.Id, resource.IndexName.Length == 0 ? 0 : resource.Id);
}
