using System.Text.Json;
using DynaCluster.Model.Errors;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tables;

/// <summary>DescribeEndpoints: returns the address that the caller used, since it is known to work.</summary>
internal sealed class DescribeEndpointsOperation(RouterContext context) : DynamoOperation("DescribeEndpoints")
{
    internal const int CachePeriodInMinutes = 1440;

    public override ValueTask<ApiError?> ExecuteAsync(
        RequestBody body, ResponseWriter response, RequestAccess access, CancellationToken token)
    {
        EmptyWire.Read(body);
        Utf8JsonWriter json = response.Json;
        json.WriteStartObject();
        json.WriteStartArray("Endpoints"u8);
        json.WriteStartObject();
        json.WriteString(
            "Address"u8, body.Host.Length > 0 ? body.Host : $"dynamodb.{context.Options.Region}.amazonaws.com");
        json.WriteNumber("CachePeriodInMinutes"u8, CachePeriodInMinutes);
        json.WriteEndObject();
        json.WriteEndArray();
        json.WriteEndObject();
        return default;
    }
}
