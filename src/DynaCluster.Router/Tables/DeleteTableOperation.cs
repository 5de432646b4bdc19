using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tables;

/// <summary>DeleteTable.</summary>
internal sealed class DeleteTableOperation(RouterContext context)
    : MessageOperation<DeleteTableRequest, DeleteTableOutput>("DeleteTable")
{
    private readonly TableDescriber _describer = new(context.Options, context.Catalog);

    protected override IEnumerable<Demand> DemandsOf(DeleteTableRequest request)
        => [new(Name, request.TableName)];

    protected override async ValueTask<Outcome<DeleteTableOutput>> ActAsync(
        DeleteTableRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<string> name = TableNameWire.Of(request.HasTableName ? request.TableName : null, context.Options);
        if (name.Error is not null)
        {
            return name.Error;
        }

        CatalogRequest change = new() { DeleteTable = new DeleteTableChange { Name = name.Value } };
        Outcome<TableDefinition> deleted = await context.ChangeTableAsync(access, name.Value, change, token);
        return deleted.Error is { } error
            ? error
            : new DeleteTableOutput { TableDescription = _describer.Describe(deleted.Value, new TableCounts()) };
    }

    protected override void PrepareForHttp(DeleteTableOutput response)
        => _describer.OmitIfDeleting(response.TableDescription);
}
