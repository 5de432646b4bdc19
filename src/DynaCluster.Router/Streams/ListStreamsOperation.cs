using System.Text.Json;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Streams;

/// <summary>
/// ListStreams: the readable streams, including those of deleted tables, sorted by table and then newest first.
/// </summary>
internal sealed class ListStreamsOperation(RouterContext context)
    : ControlOperation<ListStreamsWire, StreamsPage>("ListStreams")
{
    public override bool IsOfStreams => true;

    protected override Outcome<ListStreamsWire> Read(RequestBody body) => ListStreamsWire.Read(body, context.Options);

    protected override IEnumerable<Demand> DemandsOf(ListStreamsWire input)
        => [new(Name, $"{input.TableName ?? "*"}/stream/*")];

    protected override void Write(StreamsPage result, ResponseWriter response)
    {
        Utf8JsonWriter json = response.Json;
        json.WriteStartObject();
        json.WriteStartArray("Streams"u8);
        foreach (StreamDefinition stream in result.Streams)
        {
            json.WriteStartObject();
            json.WriteString("StreamArn"u8, StreamArns.Of(stream, context.Options));
            json.WriteString("TableName"u8, stream.TableName);
            json.WriteString("StreamLabel"u8, stream.Label);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        if (result.LastArn is { } last)
        {
            json.WriteString("LastEvaluatedStreamArn"u8, last);
        }

        json.WriteEndObject();
    }

    protected override ValueTask<Outcome<StreamsPage>> ActAsync(
        ListStreamsWire input, RequestAccess access, CancellationToken token)
        => new(List(input));

    private Outcome<StreamsPage> List(ListStreamsWire input)
    {
        (string Table, string Label) after = default;
        if (input.AfterArn is { } arn)
        {
            if (StreamArns.Split(arn, context.Options) is not { } parts)
            {
                return ApiErrors.InvalidStreamArn;
            }

            if (input.TableName is { } table && table != parts.Table)
            {
                return ApiErrors.StartStreamOfOtherTable(arn);
            }

            after = parts;
        }

        StreamDefinition[] page =
        [
            .. context.Catalog.Current.Streams
                .Where(stream => context.LastReset is not { } reset || stream.Id > reset.LastStream)
                .Where(stream => input.TableName is null || stream.TableName == input.TableName)
                .Where(stream => input.AfterArn is null || IsBehind(stream, after))
                .OrderBy(static stream => stream.TableName, StringComparer.Ordinal)
                .ThenByDescending(static stream => stream.Label, StringComparer.Ordinal)
                .Take(input.Limit),
        ];
        return new StreamsPage(page, page.Length == input.Limit ? StreamArns.Of(page[^1], context.Options) : null);
    }

    private static bool IsBehind(StreamDefinition stream, (string Table, string Label) place)
    {
        int order = string.CompareOrdinal(stream.TableName, place.Table);
        return order > 0 || (order == 0 && string.CompareOrdinal(stream.Label, place.Label) < 0);
    }
}

/// <param name="LastArn">Null if the page is not full.</param>
internal sealed record StreamsPage(IReadOnlyList<StreamDefinition> Streams, string? LastArn);
