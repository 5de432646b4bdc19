using DynaCluster.Router.Items;
using DynaCluster.Router.Ranges;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.PartiQl;

/// <summary>The item operations that statements are executed as. Thread-safe.</summary>
internal sealed class StatementOperations(ItemContext context)
{
    public ItemContext Context => context;

    public QueryOperation Query { get; } = new(context);

    public ScanOperation Scan { get; } = new(context);

    public PutItemOperation Put { get; } = new(context);

    public UpdateItemOperation Update { get; } = new(context);

    public DeleteItemOperation Delete { get; } = new(context);
}
