using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Xml.Linq;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Processes;

/// <summary>The part of S3 that the server uses, in memory and on loopback, with a hook for faults and delays.
/// </summary>
public sealed class MemoryS3 : IAsyncDisposable
{
    private const int PageKeys = 1000;

    private readonly WebApplication _app;

    public MemoryS3()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(ServeAsync);
    }

    public string Url => _app.Urls.Single();

    /// <summary>By path: /BUCKET/KEY.</summary>
    public ConcurrentDictionary<string, byte[]> Objects { get; } = new();

    /// <summary>Sees each call after its effect, and may change the status and the headers. It returns the body. If
    /// that is shorter than the Content-Length, the connection is cut.</summary>
    public Func<HttpContext, byte[], Task<byte[]>> Respond { get; set; } = static (_, body) => Task.FromResult(body);

    /// <summary>Makes the response an error, and returns its body.</summary>
    public static byte[] Error(HttpContext call, int status, string code)
        => Xml(call, status, new XElement("Error", new XElement("Code", code), new XElement("Message", code)));

#pragma warning disable CA5351 // S3's ETag
    public static byte[] Md5Of(byte[] content) => MD5.HashData(content);
#pragma warning restore CA5351

    public Task StartAsync() => _app.StartAsync();

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private static string TagOf(byte[] content) => $"\"{Convert.ToHexStringLower(Md5Of(content))}\"";

    private static byte[] Xml(HttpContext call, int status, XElement document)
    {
        byte[] body = System.Text.Encoding.UTF8.GetBytes(document.ToString(SaveOptions.DisableFormatting));
        (call.Response.StatusCode, call.Response.ContentLength) = (status, body.Length);
        return body;
    }

    private static byte[] Read(HttpContext call, byte[] content)
    {
        call.Response.Headers.ETag = TagOf(content);
        if (call.Request.GetTypedHeaders().Range?.Ranges.Single() is not { From: { } from, To: { } to })
        {
            call.Response.ContentLength = content.Length;
            return content;
        }

        to = Math.Min(to, content.Length - 1);
        if (from > to)
        {
            return Error(call, StatusCodes.Status416RangeNotSatisfiable, "InvalidRange");
        }

        (call.Response.StatusCode, call.Response.ContentLength) = (StatusCodes.Status206PartialContent, to - from + 1);
        call.Response.Headers.ContentRange = $"bytes {from}-{to}/{content.Length}";
        return content[(int)from..(int)(to + 1)];
    }

    private async Task ServeAsync(HttpContext call)
    {
        string path = call.Request.Path.Value ?? "";
        byte[] body = [];
        if (call.Request.Method == "PUT")
        {
            using MemoryStream content = new();
            await call.Request.Body.CopyToAsync(content);
            call.Response.Headers.ETag = TagOf(Objects[path] = content.ToArray());
        }
        else if (call.Request.Method == "DELETE")
        {
            Objects.TryRemove(path, out _);
        }
        else
        {
            body = call.Request.Query.ContainsKey("list-type") ? List(call, path.TrimEnd('/') + "/")
                : Objects.TryGetValue(path, out byte[]? content) ? Read(call, content)
                : Error(call, StatusCodes.Status404NotFound, "NoSuchKey");
        }

        await call.Response.Body.WriteAsync(await Respond(call, body));
    }

    private byte[] List(HttpContext call, string bucket)
    {
        IQueryCollection query = call.Request.Query;
        (string prefix, string after) = ($"{query["prefix"]}", $"{query["continuation-token"]}{query["start-after"]}");
        string NameOf(string key)
            => key[..(query.ContainsKey("delimiter") && key.IndexOf('/', prefix.Length) is >= 0 and int at
                ? at + 1
                : key.Length)];
        (string Name, byte[] Content)[] page =
        [
            .. Objects.Where(one => one.Key.StartsWith(bucket + prefix, StringComparison.Ordinal))
                .Select(one => (Name: NameOf(one.Key[bucket.Length..]), one.Value)).DistinctBy(static one => one.Name)
                .Where(one => string.CompareOrdinal(one.Name, after) > 0)
                .OrderBy(static one => one.Name, StringComparer.Ordinal).Take(PageKeys),
        ];
        return Xml(call, StatusCodes.Status200OK, new XElement(
            "ListBucketResult",
            new XElement("IsTruncated", page.Length == PageKeys),
            page.Length == PageKeys ? new XElement("NextContinuationToken", page[^1].Name) : null,
            page.Select(static one => one.Name.EndsWith('/')
                ? new XElement("CommonPrefixes", new XElement("Prefix", one.Name))
                : new XElement(
                    "Contents", new XElement("Key", one.Name), new XElement("Size", one.Content.Length),
                    new XElement("ETag", TagOf(one.Content))))));
    }
}
