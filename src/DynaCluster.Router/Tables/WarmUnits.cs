using DynaCluster.Protocol;

namespace DynaCluster.Router.Tables;

/// <summary>The warm throughput of a table or index: what was requested, but at least its initial value.</summary>
internal readonly record struct WarmUnits(long Read, long Write)
{
    /// <summary>What DynamoDB gives a new on-demand table.</summary>
    public static WarmUnits OnDemand { get; } = new(12_000, 4_000);

    public static WarmUnits Of(TableDefinition table)
        => Initial(table, table.ReadCapacityUnits, table.WriteCapacityUnits)
            .Raise(table.WarmReadUnits, table.WarmWriteUnits);

    public static WarmUnits Of(TableDefinition table, GlobalIndexDefinition index)
        => Initial(table, index.ReadCapacityUnits, index.WriteCapacityUnits)
            .Raise(index.WarmReadUnits, index.WarmWriteUnits);

    private static WarmUnits Initial(TableDefinition table, long read, long write)
        => table.BillingMode == BillingMode.PayPerRequest ? OnDemand : new(read, write);

    private WarmUnits Raise(long read, long write) => new(Math.Max(Read, read), Math.Max(Write, write));
}
