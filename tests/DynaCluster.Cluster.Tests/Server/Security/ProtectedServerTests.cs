using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Client.Errors;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cluster.Tests.Server.Security;

public sealed class ProtectedServerTests : IDisposable
{
    private readonly SecureSite _site = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _site.Dispose();

    [Fact(Explicit = true)]
    public async Task HazardS12_Without_its_keyring_a_server_stays_locked_and_its_operator_makes_new_keys()
    {
        await (await _site.StartAsync()).DisposeAsync();
        Assert.DoesNotContain(
            Directory.EnumerateFiles(_site.At("data"), "*", SearchOption.AllDirectories),
            file => File.ReadAllBytes(file).AsSpan().IndexOf(Encoding.ASCII.GetBytes(_site.Key.Secret)) >= 0);
        Assert.All(["data/keyring", "data/operator", "certs/tls.key", "certs/ca.key"], file => Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite, new FileInfo(_site.At(file)).UnixFileMode));
        AccessCredentials rootBefore = OperatorFile.Read(_site.At("data")).Credentials;
        File.Delete(_site.At("data/keyring"));

        await using ServerProcess server = await ServerProcess.StartAsync(
            _site.At("data"), [.. _site.Options, "--insecure", "--auth", "off"]);
        Assert.Equal("UnrecognizedClientException", await DeleteAsync(server, _site.Key));
        Assert.Equal("UnrecognizedClientException", await DeleteAsync(server, rootBefore));
        Assert.Contains("secret lost", await DynaAsync("keys", "list"));
        await DynaAsync("keys", "create", "--user", "r", "--policy", "AmazonDynamoDBReadOnlyAccess", "--out", "r");
        await DynaAsync("keys", "import", "key", "--user", "admin");
        Assert.Equal(
            "AccessDeniedException", await DeleteAsync(server, CredentialsFile.Read(_site.At("r")).Credentials));
        Assert.Equal("ResourceNotFoundException", await DeleteAsync(server, _site.Key));
        Assert.Contains("KeysUnusable", server.Output);
        Assert.DoesNotContain(_site.Key.Secret, server.Output);
    }

    [Fact(Explicit = true)]
    public async Task Clients_see_the_public_certificate_and_only_proxies_come_in_clear_text()
    {
        using SecureSite publicly = new();
        await File.WriteAllTextAsync(_site.At("token"), "a-long-word\n", Token);
        await using ServerProcess server = await _site.StartAsync(
            "--public-certs", publicly.At("certs"), "--proxies", "127.0.0.2", "--metrics-token", _site.At("token"));
        Uri clear = new(server.Endpoint.Replace("https", "http"));
        using HttpClient client = new(new SocketsHttpHandler { SslOptions = publicly.Ssl });
        Assert.StartsWith("healthy", await client.GetStringAsync(server.Endpoint, Token));
        Assert.StartsWith("healthy", await client.GetStringAsync(server.Endpoint + "/healthz", Token));
        Assert.Contains("Connect with TLS", await ListAsync(client, clear));
        using AdminClient unencrypted = new(new Uri(server.Grpc).Authority, new() { Credentials = _site.Key });
        await Assert.ThrowsAsync<AdminException>(() => unencrypted.StatusAsync(Token));

        using HttpClient proxy = new(new SocketsHttpHandler { ConnectCallback = ConnectAsProxyAsync });
        proxy.DefaultRequestHeaders.Add("X-Forwarded-For", "192.0.2.1, 192.0.2.7");
        Assert.Contains("MissingAuthenticationToken", await ListAsync(proxy, clear));
        Assert.Contains("MissingAuthenticationToken", await ListAsync(proxy, clear)); // on the same connection
        using AdminClient admin = _site.Operate(server);
        RefusedCaller told = Assert.Single((await admin.AuthReportAsync(Token)).Nodes[0].Callers);
        Assert.Equal(("192.0.2.7", 2), (told.Address, told.Count));

        Assert.Equal("ok\n", await client.GetStringAsync(server.Admin + "/readyz", Token));
        Assert.Equal(HttpStatusCode.Unauthorized, (await client.GetAsync(server.Admin + "/metrics", Token)).StatusCode);
        client.DefaultRequestHeaders.Add("Authorization", "Bearer a-long-word");
        Assert.Contains(
            "dynacluster_certificate_expires_seconds", await client.GetStringAsync(server.Admin + "/metrics", Token));
    }

    [Fact(Explicit = true)]
    public async Task A_signed_connection_header_is_verified_in_the_case_in_which_it_was_sent()
    {
        await using ServerProcess server = await _site.StartAsync();
        using HttpClient client = new(new SocketsHttpHandler { SslOptions = _site.Ssl });
        foreach ((string signed, string sent, HttpStatusCode status) in new[]
        {
            ("keep-alive", "keep-alive", HttpStatusCode.OK), ("Keep-Alive", "Keep-Alive", HttpStatusCode.OK),
            ("Close", "Close", HttpStatusCode.OK), ("Close", "Keep-Alive", HttpStatusCode.BadRequest),
        })
        {
            (string Name, string Value)[] headers =
            [
                ("connection", signed), ("host", new Uri(server.Endpoint).Authority),
                ("x-amz-date", SigV4.TimeOf(TimeProvider.System.GetUtcNow())),
                ("x-amz-target", "DynamoDB_20120810.ListTables"),
            ];
            string authorization = SigV4.Authorize(
                _site.Key, "us-east-1/dynamodb", "/", headers, Convert.ToHexStringLower(SHA256.HashData("{}"u8)));
            using HttpRequestMessage request = new(HttpMethod.Post, server.Endpoint);
            request.Content = new StringContent("{}", Encoding.UTF8, "application/x-amz-json-1.0");
            foreach ((string name, string value) in headers[1..].Append(("connection", sent)))
            {
                request.Headers.TryAddWithoutValidation(name, value);
            }

            request.Headers.TryAddWithoutValidation("Authorization", authorization);
            using HttpResponseMessage response = await client.SendAsync(request, Token);
            Assert.Equal((signed, sent, status), (signed, sent, response.StatusCode));
        }
    }

    private static async Task<string> ListAsync(HttpClient client, Uri door)
    {
        using StringContent body = new("{}", Encoding.UTF8, "application/x-amz-json-1.0");
        body.Headers.Add("X-Amz-Target", "DynamoDB_20120810.ListTables");
        using HttpResponseMessage answer = await client.PostAsync(door, body, Token);
        return await answer.Content.ReadAsStringAsync(Token);
    }

    private static async ValueTask<Stream> ConnectAsProxyAsync(SocketsHttpConnectionContext to, CancellationToken token)
    {
        TcpClient client = new(IPEndPoint.Parse("127.0.0.2"));
        await client.ConnectAsync(IPAddress.Loopback, to.DnsEndPoint.Port, token);
        return client.GetStream();
    }

    /// <returns>The error of a statement on a table that does not exist.</returns>
    private async Task<string> DeleteAsync(ServerProcess server, AccessCredentials? key)
    {
        await using DynaClient client = new(new DynaClientOptions
        {
            Endpoints = [new Uri(server.Grpc).Authority],
            Security = _site.Security with { Credentials = key },
        });
        ExecuteStatementRequest delete = new() { Statement = "DELETE FROM absent WHERE k = 1" };
        return (await Assert.ThrowsAnyAsync<DynaException>(() => client.ExecuteStatementAsync(delete, Token))).Name;
    }

    private async Task<string> DynaAsync(params string[] command)
    {
        (int code, string output) = await LabCli.RunInAsync(_site.At(""), ["--data", "data", .. command]);
        Assert.True(code == 0, output);
        return output;
    }
}
