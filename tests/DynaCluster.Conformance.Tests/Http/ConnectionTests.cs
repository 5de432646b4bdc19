using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using DynaCluster.Processes;

namespace DynaCluster.Conformance.Tests.Http;

/// <summary>Clients that talk to the socket themselves, in order and not.</summary>
public sealed class ConnectionTests(Target target) : ConformanceTest(target)
{
    private static readonly string s_call =
        "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-amz-json-1.0\r\n"
        + "Accept-Encoding: identity\r\nX-Amz-Target: DynamoDB_20120810.ListTables\r\n"
        + string.Concat(RequestSigner
            .Sign(Target.Key, "localhost", "DynamoDB_20120810.ListTables", "{\"Limit\":1}"u8.ToArray())
            .Select(static header => $"{header.Name}: {header.Value}\r\n"))
        + "Content-Length: 11\r\n\r\n{\"Limit\":1}";

    private static readonly string[] s_pieces =
    [
        "\r\n", "\r\n\r\n", "\n", "\0", " ", ":", "\t", "\u00ff", "HTTP/1.0", "HTTP/9.9", "GET", "OPTIONS",
        "Content-Length: 0\r\n", "Content-Length: -1\r\n", "Transfer-Encoding: chunked\r\n",
        "Content-Encoding: gzip\r\n", "Content-Encoding: deflate\r\n", "Content-Encoding: br\r\n",
        "Expect: 100-continue\r\n", "Connection: close\r\n",
        "Upgrade: websocket\r\n", "Origin: http://localhost\r\n", "Origin: x\r\n", "X-Amz-Target: x\r\n", "5\r\n{}",
        "0\r\n\r\n", "{", "}", "\"", "[[[[[[", "Accept-Encoding: gzip\r\n", "Content-Type: text/html\r\n", "*",
        "http://x/",
    ];

    [Theory]
    [InlineData(1)]
    [InlineData(50)]
    public async Task A_client_that_has_said_all_still_gets_its_answers(int calls)
    {
        string answers = await SendAsync(string.Concat(Enumerable.Repeat(s_call, calls)));
        Assert.True(calls == answers.Split("HTTP/1.1 200 OK").Length - 1, answers);
    }

    /// <summary>DYNA_BROKEN_CALLS sets how many.</summary>
    [Fact]
    public async Task No_broken_call_gets_a_server_error()
    {
        int calls = int.Parse(
            Environment.GetEnvironmentVariable("DYNA_BROKEN_CALLS") ?? "5000", CultureInfo.InvariantCulture);
        await Parallel.ForAsync(0, calls, new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = Token },
            async (seed, _) =>
            {
                string call = Break(new Random(seed));
                string answers = await SendAsync(call);
                Assert.False(answers.Contains("HTTP/1.1 500", StringComparison.Ordinal), $"{call}\n\n{answers}");
            });
        Assert.Contains("HTTP/1.1 200 OK", await SendAsync(s_call), StringComparison.Ordinal);
    }

    private static string Break(Random random)
    {
        StringBuilder call = new(s_call);
        for (int change = random.Next(1, 5); change > 0; change--)
        {
            int at = random.Next(call.Length);
            call.Remove(at, Math.Min(random.Next(3) * random.Next(8), call.Length - at));
            // Half of the pieces stand where a header begins.
            int line = call.ToString().IndexOf('\n', at) + 1;
            call.Insert(random.Next(2) == 0 ? line : Math.Min(at, call.Length), s_pieces[random.Next(s_pieces.Length)]);
        }

        return call.Append(s_call).ToString();
    }

    /// <summary>Sends it, says that nothing more comes, and reads until the server closes.</summary>
    private async Task<string> SendAsync(string calls)
    {
        Uri door = new(Target.Endpoint);
        using TcpClient client = new();
        await client.ConnectAsync(door.Host, door.Port, Token);
        await using Stream stream = door.Scheme == "https" ? new SslStream(client.GetStream()) : client.GetStream();
        if (stream is SslStream tls)
        {
            await tls.AuthenticateAsClientAsync(door.Host);
        }

        using MemoryStream answers = new();
        try
        {
            await stream.WriteAsync(Encoding.Latin1.GetBytes(calls), Token);
            client.Client.Shutdown(SocketShutdown.Send);
            await stream.CopyToAsync(answers, Token);
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            // It closed before it had read all, as it may after an error.
        }

        return Encoding.Latin1.GetString(answers.ToArray());
    }
}
