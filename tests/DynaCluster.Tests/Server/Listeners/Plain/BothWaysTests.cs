using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Http;
using DynaCluster.Server.Listeners.Plain;
using DynaCluster.Telemetry.Audit;
using DynaCluster.Tests.Router.Identity;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Server.Listeners.Plain;

/// <summary>Sends the same bytes to a listener with the direct way and to one with only Kestrel.</summary>
public sealed class BothWaysTests : IDisposable
{
    /// <summary>Kestrel sends it only if the body has not arrived yet.</summary>
    private const string Interim = "HTTP/1.1 100 Continue\r\n\r\n";

    private static readonly string[] s_lines =
    [
        "Content-Length: 2", "Content-Length: 0", "Content-Length: 02", "Content-Length: +2", "Content-Length: 2, 2",
        "Content-Length: 17000000", "Content-Length: 70000", "Content-Length: 99999999999999999999", "Content-Length:",
        "Transfer-Encoding: chunked", "Transfer-Encoding: identity", "Transfer-Encoding:", "Expect: 100-continue",
        "Upgrade: h2c", "Connection: close", "Connection: Close", "Connection: Keep-Alive", "Connection: upgrade",
        "Connection: close, keep-alive", "Connection:", "Host: [::1]:80", "Host: [:]", "Host: a:", "Host: :80", "Host:",
        "Host: xn--0", "Host: a b", "Origin: https://example.com", "Content-Encoding: gzip", "Accept-Encoding: gzip",
        "Content-Type: application/json; charset=utf-8", "Content-Type: text/plain", "X-Amz-Target:",
        "X-Amz-Security-Token: a", "X-Forwarded-For: 192.0.2.1", "Date: Tue, 14 Nov 2023 22:13:20 GMT", " folded",
        "Name : value", ": value", "Name", "Name:\tvalue \t", $"Long: {new string('x', 32_400)}", "",
        string.Join("\r\n", Enumerable.Range(0, 93).Select(number => $"H{number}: a")),
    ];

    private static readonly string[] s_characters =
        ["\r", "\n", "\r\n", " ", "\t", "\0", ":", ",", ";", "0", "-", "A", "a", "\u007f", "\u00c3",
            "\u00c3\u00a9", ""];

    private readonly GateBed _gate = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task HazardL1_Mutated_and_split_requests_get_the_same_responses(bool tls)
        => CompareAsync(seed: tls ? 1 : 2, count: tls ? 150 : 1500, tls);

    [Fact(Explicit = true)]
    [Trait("Suite", "both-ways")]
    public Task HazardL1_A_million_mutations_get_the_same_responses()
        => Task.WhenAll(Enumerable.Range(10, 8).Select(seed => CompareAsync(seed, count: 125_000, tls: false)));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task HazardL4_An_open_connection_sees_a_changed_policy_and_a_deleted_key(bool isDirect)
    {
        DynamoEndpoint endpoint = new(_gate.Router.Context) { Gate = _gate.Gate };
        await using ListenerBed bed =
            await ListenerBed.StartAsync(endpoint, isDirect ? new(endpoint, [], false, () => false) : null);
        await using Stream client = await bed.ConnectAsync();
        string request = Sign("ListTables", "{}");
        Assert.Contains("200 OK", await ListenerBed.CallAsync(client, request));
        Assert.Contains("InvalidSignature", await ListenerBed.CallAsync(client, request.Replace("db.", "x.")));

        AccessRecord user = new() { Kind = AccessKind.User, Name = "reader" };
        user.InlinePolicies["none"] = """{"Statement":{"Effect":"Deny","Action":"*","Resource":"*"}}""";
        AccessChange denial = new() { Action = AccessAction.Update, Record = user };
        Assert.Null(_gate.Change(new IdentityChange { Access = new() { Changes = { denial } } }));
        Assert.Contains("AccessDenied", await ListenerBed.CallAsync(client, request));

        Assert.Null(_gate.Change(new IdentityChange { DeleteKey = _gate.Reader.KeyId }));
        Assert.Contains("UnrecognizedClient", await ListenerBed.CallAsync(client, request));
        Assert.Equal(isDirect ? 0 : 4, bed.KestrelRequests);
    }

    [Theory]
    [InlineData("\u00c3\u00a9", "200 OK")]
    [InlineData("\u00c3", "400 Bad Request")]
    [InlineData("a\0b", "400 Bad Request")]
    public async Task A_header_value_must_be_UTF8_without_a_null_character(string bytes, string status)
    {
        DynamoEndpoint endpoint = new(_gate.Router.Context);
        await using ListenerBed bed = await ListenerBed.StartAsync(endpoint, new(endpoint, [], false, () => false));
        string request = ListenerBed.Request(headers: $"User-Agent: {bytes}\r\n");
        Assert.StartsWith($"HTTP/1.1 {status}", await bed.ExchangeAsync([request]));
    }

    [Theory]
    [InlineData("00000000000000000000000002", "200 OK")]
    [InlineData("999999999999999999999999999999", "400 Bad Request")]
    [InlineData("2 and more than twenty characters", "400 Bad Request")]
    [InlineData("2\0", "400 Bad Request")]
    [InlineData("+2", "400 Bad Request")]
    [InlineData("\u00c3", "400 Bad Request")]
    [InlineData("", "400 Bad Request")]
    public async Task A_content_length_must_be_digits_that_fit_a_long(string bytes, string status)
    {
        DynamoEndpoint endpoint = new(_gate.Router.Context);
        await using ListenerBed bed = await ListenerBed.StartAsync(endpoint, new(endpoint, [], false, () => false));
        string request = ListenerBed.Request().Replace("Content-Length: 2", $"Content-Length: {bytes}");
        Assert.StartsWith($"HTTP/1.1 {status}", await bed.ExchangeAsync([request]));
    }

    [Theory]
    [InlineData("xn--0", false)]
    [InlineData("xn--0", true)]
    [InlineData("xn--bcher-kva.example:8000", false)]
    [InlineData("xn--bcher-kva.example:8000", true)]
    public async Task A_host_in_Punycode_is_used_as_it_was_sent(string host, bool isDirect)
    {
        DynamoEndpoint endpoint = new(_gate.Router.Context);
        await using ListenerBed bed =
            await ListenerBed.StartAsync(endpoint, isDirect ? new(endpoint, [], false, () => false) : null);
        string request = ListenerBed.Request("DescribeEndpoints").Replace("db.example", host);
        Assert.Contains($"\"Address\":\"{host}\"", await bed.ExchangeAsync([request]));
    }

    [Theory]
    [InlineData("Content-Length: 2", "200 OK")]
    [InlineData("Content-Length: 2\0", "400 Bad Request")]
    [InlineData("Content-Length: \u00c3", "400 Bad Request")]
    [InlineData("X-Note: a\0b", "400 Bad Request")]
    public async Task A_trailer_must_be_UTF8_without_a_null_character(string trailer, string status)
    {
        DynamoEndpoint endpoint = new(_gate.Router.Context);
        await using ListenerBed bed = await ListenerBed.StartAsync(endpoint, new(endpoint, [], false, () => false));
        string request = ListenerBed.Request().Replace(
            "Content-Length: 2\r\n\r\n{}", $"Transfer-Encoding: chunked\r\n\r\n2\r\n{{}}\r\n0\r\n{trailer}\r\n\r\n");
        Assert.StartsWith($"HTTP/1.1 {status}", await bed.ExchangeAsync([request]));
    }

    [Fact]
    public async Task Both_ways_write_the_same_audit_lines()
    {
        string[] expected = await AuditAsync(isDirect: false);
        Assert.Equal(2, expected.Count(line => line.Contains("127.0.0.1", StringComparison.Ordinal)));
        Assert.Equal(expected, await AuditAsync(isDirect: true));
    }

    public void Dispose() => _gate.Dispose();

    private static string Mutate(string request, Random random)
    {
        List<string> lines = [.. request.Split("\r\n")];
        int line = random.Next(Math.Max(1, lines.Count - 1)), at = random.Next(request.Length + 1);
        string other = s_lines[random.Next(s_lines.Length)];
        switch (random.Next(8))
        {
            case 0 or 1:
                string rest = request[Math.Min(at + random.Next(2), request.Length)..];
                return request[..at] + s_characters[random.Next(s_characters.Length)] + rest;
            case 2:
                return request[..at];
            case 3:
                lines.Insert(line, lines[line]);
                break;
            case 4:
                lines[line] = random.Next(2) == 0 ? lines[line].ToUpperInvariant() : other;
                break;
            case 5:
                lines.RemoveAt(line);
                break;
            default:
                lines.RemoveAll(one => one.StartsWith(other.Split(':')[0] + ":", StringComparison.OrdinalIgnoreCase));
                lines.Insert(Math.Min(1, lines.Count), other);
                break;
        }

        return string.Join("\r\n", lines);
    }

    private static string[] Split(string text, Random random)
    {
        int[] cuts = [0, .. Enumerable.Range(0, random.Next(4)).Select(_ => random.Next(text.Length)), text.Length];
        return [.. cuts.Order().Zip(cuts.Order().Skip(1), (from, to) => text[from..to])];
    }

    /// <returns>The lines of an allowed and a denied request, without their ids.</returns>
    private async Task<string[]> AuditAsync(bool isDirect)
    {
        using TemporaryFolder folder = new();
        using AuditLog log =
            new(new(() => AuditMode.All, folder.Path, "us-east-1", "000000000000"), _gate.Time, new Random(1));
        DynamoEndpoint endpoint =
            new(_gate.Router.Context) { Gate = new(_gate.State, _gate.Router.Context.Options) { Audit = log } };
        await using ListenerBed bed =
            await ListenerBed.StartAsync(endpoint, isDirect ? new(endpoint, [], false, () => false) : null);
        string requests = Sign("ListTables", "{}") + Sign("DeleteTable", """{"TableName":"orders"}""");
        await bed.ExchangeAsync([requests.Replace("\r\nhost:", "\r\nUser-Agent: agent/1\r\nhost:")], tls: true);
        log.Dispose();
        await ListenerBed.UntilAsync(() => log.Written == 2);
        return [.. Directory.GetFiles(folder.Path).SelectMany(File.ReadLines).Select(line =>
        {
            JsonObject fields = JsonNode.Parse(line)!.AsObject();
            Assert.True(fields.Remove("eventID") && fields.Remove("requestID"));
            return fields.ToJsonString();
        }).Order()];
    }

    private async Task CompareAsync(int seed, int count, bool tls)
    {
        DynamoEndpoint endpoint = new(_gate.Router.Context) { Gate = _gate.Gate };
        await using ListenerBed kestrel = await ListenerBed.StartAsync(endpoint, plain: null);
        await using ListenerBed direct = await ListenerBed.StartAsync(endpoint, new(endpoint, [], false, () => false));
        (Random random, int successes) = (new(seed), 0);
        for (int number = 0; number < count; number++)
        {
            string mutated = Enumerable.Range(0, random.Next(1, 4))
                .Aggregate(Sign(random), (request, _) => Mutate(request, random));
            string[] pieces = Split((random.Next(2) == 0 ? Sign(random) : "") + mutated + Sign(random), random);
            string expected = (await kestrel.ExchangeAsync(pieces, tls)).Replace(Interim, "");
            string actual = (await direct.ExchangeAsync(pieces, tls)).Replace(Interim, "");
            Assert.True(expected == actual, $"seed {seed}, case {number}:\n{mutated}\n\n{expected}\n\n{actual}");
            successes += expected.Contains("200 OK", StringComparison.Ordinal) ? 1 : 0;
        }

        Assert.InRange(successes, count / 4, count);
        Assert.InRange(direct.KestrelRequests, 1, kestrel.KestrelRequests / 2);
    }

    /// <summary>The requests change nothing, so that both listeners can share the endpoint.</summary>
    private string Sign(Random random)
    {
        (string operation, string body) = random.Next(4) switch
        {
            0 => ("GetItem", """{"TableName":"absent","Key":{"k":{"S":"a"}}}"""),
            1 => ("ListTables", $$"""{"Unknown":"{{new string('x', random.Next(10_000))}}"}"""),
            2 => ("DescribeTable", $$"""{"TableName":"{{new string('!', 1000)}}"}"""),
            _ => ("ListTables", "{}"),
        };
        return Sign(operation, body, keepsAlive: random.Next(4) == 0);
    }

    private string Sign(string operation, string body, bool keepsAlive = false)
    {
        (string Name, string Value)[] signed =
        [
            .. keepsAlive ? [("connection", "Keep-Alive")] : Array.Empty<(string, string)>(),
            ("content-length", $"{body.Length}"), ("content-type", "application/x-amz-json-1.0"),
            ("host", "db.example"), ("x-amz-date", SigV4.TimeOf(_gate.Time.GetUtcNow())),
            ("x-amz-target", $"DynamoDB_20120810.{operation}"),
        ];
        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(body)));
        return $"POST / HTTP/1.1\r\n{string.Concat(signed.Select(one => $"{one.Name}: {one.Value}\r\n"))}"
            + $"Authorization: {SigV4.Authorize(_gate.Reader, "us-east-1/dynamodb", "/", signed, hash)}\r\n\r\n{body}";
    }
}
