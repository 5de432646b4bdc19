using System.Collections.Concurrent;
using System.Net;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace DynaCluster.Cluster.Tests.Telemetry;

/// <summary>Takes OTLP on loopback, and reads as much of it as tests look at, by the numbers of its fields.</summary>
internal sealed class OtlpCollector : IAsyncDisposable
{
    private const int GrpcPrefixBytes = 5;

    private readonly ConcurrentQueue<(bool IsTraces, ByteString Body)> _exports = new();
    private readonly WebApplication _door;
    private readonly string _protocol;

    /// <param name="protocol">grpc or http/protobuf.</param>
    public OtlpCollector(string protocol)
    {
        _protocol = protocol;
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(
            IPAddress.Loopback, 0, listen => listen.Protocols = IsGrpc ? HttpProtocols.Http2 : HttpProtocols.Http1));
        _door = builder.Build();
        _door.Run(TakeAsync);
    }

    /// <summary>With which a server sends here, without long pauses.</summary>
    public Dictionary<string, string> Variables => new()
    {
        ["OTEL_EXPORTER_OTLP_ENDPOINT"] = _door.Urls.Single(),
        ["OTEL_EXPORTER_OTLP_PROTOCOL"] = _protocol,
        ["OTEL_BSP_SCHEDULE_DELAY"] = "100",
        ["OTEL_METRIC_EXPORT_INTERVAL"] = "500",
    };

    public IEnumerable<ExportedSpan> Spans
        => from export in _exports
           where export.IsTraces
           from span in Find(export.Body, 1, 2, 2)
           select new ExportedSpan(
               Hex(span, 1), Hex(span, 2), Hex(span, 4), Text(span, 5),
               Find(span, 9).ToDictionary(
                   static tag => Text(tag, 1), static tag => Text(tag, 2, 1) + Text(tag, 2, 5, 1, 1)));

    /// <summary>With the traces that the exemplars of a histogram name.</summary>
    public IEnumerable<(string Name, string Exemplars)> Metrics
        => from export in _exports
           where !export.IsTraces
           from metric in Find(export.Body, 1, 2, 2)
           select (Text(metric, 1), Hex(metric, 9, 1, 8, 5));

    private bool IsGrpc => _protocol == "grpc";

    public bool Holds(string text) => _exports.Any(export => export.Body.ToStringUtf8().Contains(text));

    public Task StartAsync() => _door.StartAsync();

    public ValueTask DisposeAsync() => _door.DisposeAsync();

    private static string Hex(ByteString message, params int[] path)
        => string.Join(' ', Find(message, path).Select(static id => Convert.ToHexStringLower(id.Span)));

    private static string Text(ByteString message, params int[] path)
        => string.Join(' ', Find(message, path).Select(static text => text.ToStringUtf8()));

    private static List<ByteString> Find(ByteString message, params int[] path)
    {
        List<ByteString> found = [];
        using CodedInputStream fields = message.CreateCodedInput();
        while (fields.ReadTag() is var tag and not 0)
        {
            if (WireFormat.GetTagFieldNumber(tag) == path[0])
            {
                found.AddRange(path.Length == 1 ? [fields.ReadBytes()] : Find(fields.ReadBytes(), path[1..]));
            }
            else
            {
                fields.SkipLastField();
            }
        }

        return found;
    }

    private async Task TakeAsync(HttpContext call)
    {
        ByteString body = await ByteString.FromStreamAsync(call.Request.Body);
        _exports.Enqueue((
            call.Request.Path.ToString().Contains("trace"),
            ByteString.CopyFrom(body.Span[(IsGrpc ? GrpcPrefixBytes : 0)..])));
        if (IsGrpc)
        {
            call.Response.ContentType = "application/grpc";
            await call.Response.Body.WriteAsync(new byte[GrpcPrefixBytes]);
            call.Response.AppendTrailer("grpc-status", "0");
        }
    }
}

internal sealed record ExportedSpan(
    string Trace, string Id, string Parent, string Name, Dictionary<string, string> Tags);
