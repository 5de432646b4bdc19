using DynaCluster.Router.Batches;
using DynaCluster.Router.Items;
using DynaCluster.Router.PartiQl;
using DynaCluster.Router.Ranges;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Transactions;
using DynaCluster.Router.Vectors;

namespace DynaCluster.Router.Http;

/// <summary>The operations on items.</summary>
public static class ItemOperations
{
    public static IEnumerable<DynamoOperation> All(RouterContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        var items = new ItemContext(context);
        return
        [
            new GetItemOperation(items),
            new PutItemOperation(items),
            new UpdateItemOperation(items),
            new DeleteItemOperation(items),
            new BatchGetItemOperation(items),
            new BatchWriteItemOperation(items),
            new QueryOperation(items),
            new ScanOperation(items),
            new SearchVectorsOperation(items),
            new TransactWriteItemsOperation(items),
            new TransactGetItemsOperation(items),
            new ExecuteStatementOperation(items),
            new BatchExecuteStatementOperation(items),
            new ExecuteTransactionOperation(items),
        ];
    }
}
