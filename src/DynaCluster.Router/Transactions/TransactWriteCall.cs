using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Router.Items;
using DynaCluster.Router.Metering;
using Google.Protobuf;

namespace DynaCluster.Router.Transactions;

/// <summary>A validated TransactWriteItems: actions on distinct items.</summary>
internal sealed record TransactWriteCall(
    WriteItemCall[] Actions, TransactRequest Request, CapacityMode Capacity, bool CollectionMetrics)
{
    /// <summary>For each action, the limit that its table has met; null if the transaction has been admitted.</summary>
    public Throttle?[]? Throttles { get; set; }

    public (TableSchema Table, ByteString Key)[] Keys
        => [.. Actions.Select(static one => (one.Table, one.Request.Key))];
}

/// <summary>A completed TransactWriteItems.</summary>
internal readonly record struct TransactWriteDone(
    TransactWriteCall Call, TransactResponse Answer, List<TableUnits> Units)
{
    public bool HasMetrics(int action) => Call.Actions[action].Request.CollectionMetrics;

    public uint TableOf(int action) => Call.Actions[action].Table.Id;
}
