using System.Collections.Concurrent;
using System.Text;
using DynaCluster.Cli.Bench;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Tests.Cli.Bench;

/// <summary>A DynamoDB endpoint in memory, with one table. It opens no socket and resolves no name.</summary>
internal sealed class MockEndpoint
{
    private volatile bool _hasTable;

    public ConcurrentQueue<MockRequest> Requests { get; } = [];

    /// <summary>Returns the whole HTTP response, null for the usual one, or "" to close the connection.</summary>
    public Func<MockRequest, string?> Respond { get; set; } = static _ => null;

    public bool HasTable => _hasTable;

    public IEnumerable<string> Operations => Requests.Select(static request => request.Operation);

    public LoadTarget Target => new([new Uri("http://127.0.0.1:1")]) { Transport = Connect };

    public static string Response(int status, string body)
        => $"HTTP/1.1 {status} X\r\nContent-Length: {Encoding.UTF8.GetByteCount(body)}\r\n\r\n{body}";

    public static string Error(string type, string message = "m", int status = 400)
        => Response(status, $$"""{"__type":"com.amazonaws.dynamodb.v20120810#{{type}}","message":"{{message}}"}""");

    public Stream Connect(Uri endpoint, Authorities? trusted, CancellationToken token) => new Connection(this);

    /// <summary>Carries out a request, and returns the usual response.</summary>
    public string Serve(MockRequest request)
    {
        bool had = _hasTable;
        if (request.Operation is "CreateTable" or "DeleteTable")
        {
            _hasTable = request.Operation == "CreateTable";
        }

        return request.Operation switch
        {
            "CreateTable" when had => Error("ResourceInUseException"),
            "DeleteTable" or "DescribeTable" when !had => Error("ResourceNotFoundException"),
            "DescribeTable" => Response(200, """{"Table":{"TableStatus":"ACTIVE"}}"""),
            "GetItem" => Response(200, """{"Item":{}}"""),
            _ => Response(200, "{}"),
        };
    }

    private sealed class Connection(MockEndpoint endpoint) : MemoryStream
    {
        public override void Write(byte[] buffer, int offset, int count)
        {
            string[] parts = Encoding.UTF8.GetString(buffer, offset, count).Split("\r\n\r\n", 2);
            MockRequest request = new(
                parts[0].Split("\r\n").Skip(1).Select(static line => line.Split(':', 2, StringSplitOptions.TrimEntries))
                    .ToDictionary(static pair => pair[0].ToLowerInvariant(), static pair => pair[1]),
                parts[1]);
            endpoint.Requests.Enqueue(request);
            byte[] response = Encoding.UTF8.GetBytes(endpoint.Respond(request) ?? endpoint.Serve(request));
            SetLength(0);
            base.Write(response, 0, response.Length);
            Position = 0;
        }

        /// <summary>A cancellation closes the connection from another thread, which a MemoryStream does not allow.
        /// </summary>
        public override void Close()
        {
        }
    }
}

/// <param name="Headers">By their lowercase names.</param>
internal sealed record MockRequest(Dictionary<string, string> Headers, string Body)
{
    public string Operation => Headers.GetValueOrDefault("x-amz-target", "").Split('.')[^1];
}
