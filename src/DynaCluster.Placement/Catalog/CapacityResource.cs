using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>A table or one of its GSIs. Each has its own read and write capacity.</summary>
/// <param name="Index">Null for the table itself.</param>
public readonly record struct CapacityResource(TableDefinition Table, GlobalIndexDefinition? Index = null)
{
    /// <summary>What DynamoDB gives a new on-demand table.</summary>
    public const long OnDemandWarmReadUnits = 12_000;

    /// <inheritdoc cref="OnDemandWarmReadUnits"/>
    public const long OnDemandWarmWriteUnits = 4_000;

    private static readonly CapacityState s_noState = new();

    /// <summary>Tables and GSIs never share an id.</summary>
    public uint Id => Index?.Id ?? Table.Id;

    /// <summary>Empty for the table itself.</summary>
    public string IndexName => Index?.Name ?? "";

    public bool IsOnDemand => Table.BillingMode == BillingMode.PayPerRequest;

    /// <summary>Its ResourceId in Application Auto Scaling, which is also the end of its ARN.</summary>
    public string Path => Index is null ? $"table/{Table.Name}" : $"table/{Table.Name}/index/{Index.Name}";

    /// <summary>Must not be modified; see <see cref="EditState"/>.</summary>
    public CapacityState State => (Index is null ? Table.Capacity : Index.Capacity) ?? s_noState;

    /// <summary>The key ranges into which DynamoDB would have cut it, by its throughput and its size.</summary>
    public long KeyRanges => Math.Max(
        Math.Max(1, State.RangesBySize),
        (long)Math.Ceiling(((double)WarmUnits(isWrite: false) / Limits.RangeReadUnits)
            + ((double)WarmUnits(isWrite: true) / Limits.RangeWriteUnits)));

    /// <summary>The table, and its GSIs that are not being deleted.</summary>
    public static IEnumerable<CapacityResource> AllOf(TableDefinition table)
        => table.Gsis.Where(static index => index.Status != IndexStatus.Deleting)
            .Select(index => new CapacityResource(table, index)).Prepend(new CapacityResource(table));

    /// <param name="index">The name of a GSI, or empty.</param>
    public static CapacityResource? Find(TableDefinition table, string index)
        => index.Length == 0 ? new CapacityResource(table)
            : SharedSettings.FindLive(table, index) is { Vector: null } found ? new CapacityResource(table, found)
            : null;

    public static CapacityResource? Find(TableDefinition table, uint id)
        => AllOf(table).Where(one => one.Id == id).Cast<CapacityResource?>().FirstOrDefault();

    public CapacityState EditState()
        => Index is null ? Table.Capacity ??= new CapacityState() : Index.Capacity ??= new CapacityState();

    public ScalingTarget? Target(bool isWrite) => isWrite ? State.WriteScaling : State.ReadScaling;

    /// <summary>Its ScalableDimension in Application Auto Scaling.</summary>
    public string Dimension(bool isWrite)
        => $"dynamodb:{(Index is null ? "table" : "index")}:{(isWrite ? "Write" : "Read")}CapacityUnits";

    /// <summary>The provisioned units in this region; 0 on demand.</summary>
    public long Units(bool isWrite) => IsOnDemand ? 0
        : isWrite ? Index?.WriteCapacityUnits ?? Table.WriteCapacityUnits
        : Here() is var here && here.Index is { } index ? index.ReadCapacityUnits
        : here.Table.ReadCapacityUnits;

    /// <summary>The provisioned units, or the on-demand ceiling, in this region; 0 if there is no limit.</summary>
    public long Limit(bool isWrite) => !IsOnDemand ? Units(isWrite)
        : Math.Max(0, isWrite ? Index?.MaxWriteRequestUnits ?? Table.MaxWriteRequestUnits
            : Here() is var here && here.Index is { } index ? index.MaxReadRequestUnits
            : here.Table.MaxReadRequestUnits);

    /// <summary>The highest of what was requested, provisioned and reached by use.</summary>
    public long WarmUnits(bool isWrite) => Math.Max(
        IsOnDemand ? (isWrite ? OnDemandWarmWriteUnits : OnDemandWarmReadUnits) : Units(isWrite),
        isWrite
            ? Math.Max(Index?.WarmWriteUnits ?? Table.WarmWriteUnits, State.WarmWriteUnits)
            : Math.Max(Index?.WarmReadUnits ?? Table.WarmReadUnits, State.WarmReadUnits));

    /// <summary>Does nothing if the warm throughput is already as high.</summary>
    public void RaiseWarmUnits(long read, long write)
    {
        if (read > WarmUnits(isWrite: false))
        {
            EditState().WarmReadUnits = read;
        }

        if (write > WarmUnits(isWrite: true))
        {
            EditState().WarmWriteUnits = write;
        }
    }

    private CapacityResource Here()
        => Table.AsHere() is var here && ReferenceEquals(here, Table) ? this : Find(here, Id) ?? this;
}
