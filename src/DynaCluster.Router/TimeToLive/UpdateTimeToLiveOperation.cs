using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.TimeToLive;

/// <summary>UpdateTimeToLive. Returns when all partition groups have applied the change, or after a timeout.</summary>
internal sealed class UpdateTimeToLiveOperation(RouterContext context)
    : MessageOperation<UpdateTimeToLiveRequest, UpdateTimeToLiveResponse>("UpdateTimeToLive")
{
    protected override IEnumerable<Demand> DemandsOf(UpdateTimeToLiveRequest request)
        => [new(Name, request.TableName)];

    protected override async ValueTask<Outcome<UpdateTimeToLiveResponse>> ActAsync(
        UpdateTimeToLiveRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<string> name = TableNameWire.Of(request.HasTableName ? request.TableName : null, context.Options);
        if ((name.Error ?? Check(request.TimeToLiveSpecification)) is { } refusal)
        {
            return refusal;
        }

        if (context.IsBeingRestored(name.Value))
        {
            return ApiErrors.TableNotFound(name.Value);
        }

        TimeToLiveSpecification wanted = request.TimeToLiveSpecification;
        if (context.Options.IsStrict && wanted.Enabled
            && context.FindTable(access, name.Value)?.Definition.IsStrong() == true)
        {
            return ApiErrors.StrongLacks("Time To Live is");
        }

        UpdateTimeToLiveChange change = new()
        {
            Table = name.Value,
            Attribute = wanted.AttributeName,
            Enabled = wanted.Enabled,
        };
        Outcome<TableDefinition> updated = await context.ChangeTableAsync(
            access, name.Value, new CatalogRequest { UpdateTtl = change }, token);
        return updated.Error is { } error ? error : new UpdateTimeToLiveResponse { TimeToLiveSpecification = wanted };
    }

    private static ApiError? Check(TimeToLiveSpecification? wanted)
    {
        const string path = "timeToLiveSpecification";
        Constraints constraints = default;
        constraints.Required(wanted is not null, path);
        if (wanted is not null)
        {
            constraints.Required(wanted.HasAttributeName, path + ".attributeName");
            if (wanted.HasAttributeName)
            {
                constraints.Length(
                    wanted.AttributeName.Length, 1, Limits.KeyNameBytesMax, wanted.AttributeName,
                    path + ".attributeName");
            }

            constraints.Required(wanted.HasEnabled, path + ".enabled");
        }

        return constraints.Error;
    }
}
