using System.Net;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace DynaCluster.Router.Forwarding;

/// <summary>
/// Wraps a caller's request in an HTTP/2 request between regions, and unwraps it. The caller's headers travel inside
/// one header, because they are signed, and HTTP/2 or a load balancer would change or drop some of them.
/// </summary>
internal static class ForwardingCodec
{
    public const string Path = "/dynacluster.v1.Regions/Forward";

    /// <summary>In Base64 and with the trace headers, this fits <see cref="Model.Limits.HttpHeadersBytesMax"/>. More
    /// would end the connection, which other requests share.</summary>
    public const int HeadBytesMax = 12 * 1024;

    private const string HeadName = "dyna-forwarded-bin";

    private static readonly string[] s_traceNames = ["traceparent", "tracestate", "X-Amzn-Trace-Id"];

    public static ForwardedHead Describe(HttpContext caller) => new()
    {
        SourceAddress = caller.Connection.RemoteIpAddress?.ToString() ?? "",
        IsSecure = new HttpContextView(caller).IsSecure,
        Method = caller.Request.Method,
        RawTarget = caller.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget,
        Headers =
        {
            caller.Request.Headers.Select(static header
                => new ForwardedHeader { Name = header.Key, Values = { header.Value.OfType<string>() } }),
        },
    };

    public static HttpRequestMessage Wrap(Uri endpoint, ForwardedHead head, ForwardedContent body)
    {
        HttpRequestMessage message = new(HttpMethod.Post, new Uri(endpoint, Path))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = body,
        };

        // The target asks for a large body when it has checked the access key and reserved the memory. Sent earlier,
        // the body would fill the connection's flow control window and block other requests.
        message.Headers.ExpectContinue = body.IsStreamed;
        message.Headers.Add(HeadName, Convert.ToBase64String(head.ToByteArray()));
        foreach (ForwardedHeader header in head.Headers)
        {
            if (s_traceNames.Contains(header.Name, StringComparer.OrdinalIgnoreCase)
                && header.Values is [var value] && !value.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            {
                message.Headers.TryAddWithoutValidation(header.Name, value);
            }
        }

        return message;
    }

    /// <returns>Null if the head is missing or malformed.</returns>
    public static ForwardedHead? ReadHead(HttpRequest call)
    {
        try
        {
            return call.Headers[HeadName] is [{ } text]
                ? ForwardedHead.Parser.ParseFrom(Convert.FromBase64String(text))
                : null;
        }
        catch (Exception e) when (e is FormatException or InvalidProtocolBufferException)
        {
            return null;
        }
    }

    /// <summary>The caller's request. It shares the body and the response with <paramref name="call"/>, but has none
    /// of the addresses and certificates of the connection between the regions.</summary>
    public static HttpContext Unwrap(HttpContext call, ForwardedHead head)
    {
        int query = head.RawTarget.IndexOf('?', StringComparison.Ordinal);
        HttpRequestFeature request = new()
        {
            Method = head.Method,
            RawTarget = head.RawTarget,
            QueryString = query < 0 ? "" : head.RawTarget[query..],
            Body = call.Request.Body,
        };
        request.Headers.Expect = call.Request.Headers.Expect; // a rejection must not wait for a withheld body
        foreach (ForwardedHeader header in head.Headers)
        {
            request.Headers[header.Name] = new StringValues([.. header.Values]);
        }

        FeatureCollection features = new();
        features.Set<IHttpRequestFeature>(request);
        features.Set(call.Features.Get<IRequestBodyPipeFeature>());
        features.Set(call.Features.Get<IHttpResponseFeature>());
        features.Set(call.Features.Get<IHttpResponseBodyFeature>());
        features.Set(call.Features.Get<IHttpRequestLifetimeFeature>());
        features.Set(new ForwardedCaller(head.IsSecure && new HttpContextView(call).IsSecure));
        call.Response.OnStarting(() =>
        {
            call.Response.Headers.Remove("Connection"); // HTTP/2 forbids it
            return Task.CompletedTask;
        });
        DefaultHttpContext caller = new(features);
        caller.Connection.RemoteIpAddress = IPAddress.TryParse(head.SourceAddress, out IPAddress? from) ? from : null;
        return caller;
    }
}
