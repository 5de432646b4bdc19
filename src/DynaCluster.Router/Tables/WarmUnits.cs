using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Router.Tables;

/// <summary>The warm throughput of a table or index.</summary>
internal readonly record struct WarmUnits(long Read, long Write)
{
    public static WarmUnits OnDemand { get; } =
        new(CapacityResource.OnDemandWarmReadUnits, CapacityResource.OnDemandWarmWriteUnits);

    public static WarmUnits Of(TableDefinition table, GlobalIndexDefinition? index = null)
    {
        CapacityResource resource = new(table, index);
        return new(resource.WarmUnits(isWrite: false), resource.WarmUnits(isWrite: true));
    }
}
