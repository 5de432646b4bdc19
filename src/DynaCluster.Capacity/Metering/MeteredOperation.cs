namespace DynaCluster.Capacity.Metering;

/// <summary>The operations by which usage is counted. Their names are stored in usage records.</summary>
public enum MeteredOperation
{
    GetItem,
    BatchGetItem,
    Query,
    Scan,
    TransactGetItems,
    PutItem,
    UpdateItem,
    DeleteItem,
    BatchWriteItem,
    TransactWriteItems,
    ExecuteStatement,
    BatchExecuteStatement,
    ExecuteTransaction,
    Load,
    SearchVectors,
    GetRecords,

    /// <summary>Writes that have arrived from other regions.</summary>
    Replication,
}
