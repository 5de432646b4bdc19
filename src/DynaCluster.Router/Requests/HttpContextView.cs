using System.Net;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace DynaCluster.Router.Requests;

/// <summary>A request that Kestrel has read, or that a forwarded call or a DAX connection stands for.</summary>
internal sealed class HttpContextView(HttpContext context) : RequestView
{
    public override string Id => (string?)context.Response.Headers["x-amzn-RequestId"] ?? context.TraceIdentifier;

    public override IPAddress? Source => context.Connection.RemoteIpAddress;

    public override IPAddress? LocalAddress => context.Connection.LocalIpAddress;

    public override bool IsSecure => context.Features.Get<ITlsHandshakeFeature>() is not null || IsFromTrustedProxy
        || context.Features.Get<ForwardedCaller>() is { IsSecure: true };

    public override bool IsFromTrustedProxy => context.Features.Get<TrustedProxy>() is not null;

    public override bool IsRelayed => context.Features.Get<RelayedCaller>() is not null;

    public override CancellationToken Left => context.RequestAborted;

    public override bool IsForwarded => context.Features.Get<ForwardedCaller>() is not null;

    public override string Method => context.Request.Method;

    public override string RawTarget
        => ((IHttpRequestFeature)context.Features[typeof(IHttpRequestFeature)]!).RawTarget; // each context has it

    public override string QueryString => context.Request.QueryString.Value ?? "";

    public override IQueryCollection Query => context.Request.Query;

    public override string Host => context.Request.Headers.Host.ToString();

    public override ReadOnlyMemory<char>? Find(string header)
        => context.Request.Headers[header] is { Count: > 0 } values
            ? values.ToString().AsMemory()
            : default(ReadOnlyMemory<char>?);

    public override ReadOnlySpan<char> FindSigned(string header)
        => context.Request.Headers[header] is var values && values.Count == 1
            ? values[0]
            : string.Join(',', values.Select(static value => value?.Trim(' ', '\t')));
}
