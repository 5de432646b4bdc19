using System.Text;
using CsCheck;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Router.Http;

/// <summary>No headers make the door answer with a server error.</summary>
public sealed class HeaderFuzzTests
{
    private static readonly string[] s_names =
    [
        "X-Amz-Target", "Content-Type", "Content-Encoding", "Accept-Encoding", "Origin", "Host", "Authorization",
        "X-Amz-Date", "Content-Length", "Access-Control-Request-Headers", "Access-Control-Request-Method", "User-Agent",
    ];

    private static readonly string[] s_values =
    [
        "", "DynamoDB_20120810.ListTables", "DynamoDB_20120810.", "DynamoDBStreams_20120810.ListStreams", "gzip",
        "deflate", "identity", "br", "*", "gzip;q=0", "gzip;q=x, *;q=1", ",", ";", "application/json;charset=x",
        "http://localhost", "null", "http://[", "localhost:99999", "\u00e9", "-1", "5", "99999999999999999999",
        "AWS4-HMAC-SHA256 Credential=a/b/c/d/e, SignedHeaders=, Signature=", "\"", "=",
    ];

    private static readonly Gen<string> s_value = Gen.OneOf(
        Gen.OneOf(s_values), Gen.Select(Gen.OneOf(s_values), Gen.OneOf(s_values), string.Concat),
        Gen.String[Gen.Char[' ', 'ÿ'], 0, 40]);

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void No_headers_are_answered_with_a_server_error()
    {
        RouterHost host = new();
        FuzzInputs.Run(
            Gen.Select(
                Gen.OneOf("POST", "POST", "POST", "GET", "OPTIONS", "HEAD", "X"),
                Gen.OneOf("{}", "", "{", "\u001f\u008b"),
                Gen.Select(Gen.OneOf(s_names), s_value).Array[0, 5]),
            input =>
            {
                lock (host)
                {
                    // The double completes at once, so nothing is waited for.
                    return host.SendAsync(request => Fill(request, input.Item1, input.Item2, input.Item3))
                        .GetAwaiter().GetResult().Status is >= 200 and < 500;
                }
            });
    }

    private static void Fill(HttpRequest request, string method, string body, (string Name, string Value)[] headers)
    {
        request.Method = method;
        request.ContentType = "application/x-amz-json-1.0";
        request.Headers["X-Amz-Target"] = "DynamoDB_20120810.ListTables";
        request.Body = new MemoryStream(Encoding.Latin1.GetBytes(body));
        foreach ((string name, string value) in headers)
        {
            request.Headers[name] = value;
        }
    }
}
