using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Requests;
using DynaCluster.Router.ResourcePolicies;

namespace DynaCluster.Router.Tables;

/// <summary>CreateTable, with local and global secondary indexes.</summary>
internal sealed class CreateTableOperation(RouterContext context)
    : MessageOperation<CreateTableRequest, CreateTableOutput>("CreateTable")
{
    private readonly TableDescriber _describer = new(context.Options, context.Catalog);

    /// <summary>Validates the request, except for its resource policy.</summary>
    public static Outcome<TableDefinition> DraftOf(CreateTableRequest request, RouterOptions options)
    {
        Outcome<CreateTableWire> wire = CreateTableWire.Of(request, options);
        if (wire.Error is not null)
        {
            return wire.Error;
        }

        Outcome<TableDefinition> draft = TableDraft.Create(wire.Value);
        return draft.Error is null && options.IsStrict && StrictTableRules.Check(wire.Value) is { } invalid
            ? invalid
            : draft;
    }

    protected override IEnumerable<Demand> DemandsOf(CreateTableRequest request)
        => Demand.ToCreate(Name, request);

    protected override async ValueTask<Outcome<CreateTableOutput>> ActAsync(
        CreateTableRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<TableDefinition> draft = DraftOf(request, context.Options);
        if (draft.Error is { } invalid)
        {
            return invalid;
        }

        if (request.ResourcePolicy.Length > 0
            && ResourcePolicyChecks.Check(request.ResourcePolicy, context.Options.TableArn(draft.Value.Name), context)
                .Error is { } unfit)
        {
            return unfit;
        }

        CatalogRequest change = new()
        {
            CreateTable = new CreateTableChange { Draft = draft.Value, ResourcePolicy = request.ResourcePolicy },
        };
        Outcome<TableDefinition> made = await context.ChangeTableAsync(access, draft.Value.Name, change, token);
        return made.Error is { } error
            ? error
            : new CreateTableOutput { TableDescription = _describer.Describe(made.Value, new TableCounts()) };
    }

    protected override ApiError? CheckMembers(CreateTableRequest request)
        => CreateTableWire.Of(request, context.Options).Error;
}
