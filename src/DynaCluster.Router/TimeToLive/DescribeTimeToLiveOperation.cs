using System.Text.Json;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.TimeToLive;

/// <summary>DescribeTimeToLive, from the node's copy of the catalog.</summary>
internal sealed class DescribeTimeToLiveOperation(RouterContext context)
    : ControlOperation<string, TimeToLiveState>("DescribeTimeToLive")
{
    protected override Outcome<string> Read(RequestBody body) => TableNameWire.Read(body, context.Options);

    protected override IEnumerable<Demand> DemandsOf(string input) => [new(Name, input)];

    protected override void Write(TimeToLiveState result, ResponseWriter response)
    {
        Utf8JsonWriter json = response.Json;
        json.WriteStartObject();
        json.WriteStartObject("TimeToLiveDescription"u8);
        json.WriteString("TimeToLiveStatus"u8, result.Status);
        if (result.Attribute is { } attribute)
        {
            json.WriteString("AttributeName"u8, attribute);
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }

    protected override ValueTask<Outcome<TimeToLiveState>> ActAsync(
        string input, RequestAccess access, CancellationToken token)
        => new(Find(input, access));

    private Outcome<TimeToLiveState> Find(string name, RequestAccess access)
    {
        if (context.FindTable(access, name) is not { } table || context.IsBeingRestored(name))
        {
            return ApiErrors.TableNotFound(name);
        }

        TableTtl ttl = table.Definition.Ttl ?? new TableTtl();
        return table.Definition.ReportedTtlStatus() switch
        {
            TtlStatus.Unspecified or TtlStatus.Disabled => new TimeToLiveState("DISABLED", null),
            TtlStatus.Enabling => new TimeToLiveState("ENABLING", ttl.Attribute),
            TtlStatus.Enabled => new TimeToLiveState("ENABLED", ttl.Attribute),
            TtlStatus.Disabling => new TimeToLiveState("DISABLING", ttl.Attribute),
            _ => throw new InvariantBrokenException("time to live has a known status"),
        };
    }
}
