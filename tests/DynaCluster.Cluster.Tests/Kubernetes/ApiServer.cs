using System.Diagnostics;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cluster.Tests.Kubernetes;

/// <summary>A real kube-apiserver with its etcd, on loopback. It issues tokens for the namespace default.</summary>
internal sealed class ApiServer : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string _adminToken = RandomNumberGenerator.GetHexString(32);
    private readonly int[] _ports = FreePorts.Take(3);
    private readonly List<WatchedProcess> _processes = [];

    /// <summary>Its URL without https://.</summary>
    public string Issuer => $"127.0.0.1:{_ports[0]}";

    public string AuthorityFile => At("certs/apiserver.crt");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async Task StartAsync()
    {
        using RSA key = RSA.Create(2048);
        await File.WriteAllTextAsync(At("signing.key"), key.ExportRSAPrivateKeyPem(), Token);
        await File.WriteAllTextAsync(At("tokens.csv"), $"{_adminToken},admin,1,system:masters\n", Token);
        (string clients, string peers) = ($"http://127.0.0.1:{_ports[1]}", $"http://127.0.0.1:{_ports[2]}");
        Launch(
            "etcd", $"--data-dir={At("etcd")}", $"--listen-client-urls={clients}", $"--advertise-client-urls={clients}",
            $"--listen-peer-urls={peers}", $"--initial-advertise-peer-urls={peers}",
            $"--initial-cluster=default={peers}");
        Launch(
            "kube-apiserver", $"--etcd-servers={clients}", $"--cert-dir={At("certs")}", $"--secure-port={_ports[0]}",
            "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=10.0.0.0/24", "--authorization-mode=RBAC",
            $"--token-auth-file={At("tokens.csv")}", $"--service-account-issuer=https://{Issuer}",
            $"--service-account-key-file={At("signing.key")}",
            $"--service-account-signing-key-file={At("signing.key")}");
        await Eventually.IsSoAsync("the API server is ready", async () =>
        {
            Assert.All(_processes, static process => Assert.False(process.HasExited, process.Output));
            try
            {
                return await CallAsync("/readyz") == "ok" && (await CallAsync("/api/v1/namespaces/default")).Length > 0;
            }
            catch (Exception e) when (e is HttpRequestException or IOException or CryptographicException)
            {
                return false; // it does not listen yet, or has not written its certificate
            }
        });
    }

    /// <param name="body">Null for a GET. Otherwise JSON, with ` for a quotation mark.</param>
    public async Task<string> CallAsync(string path, string? body = null)
    {
        using SocketsHttpHandler handler = new();
        handler.SslOptions.CertificateChainPolicy = Authorities.Read(AuthorityFile).CreatePolicy();
        using HttpClient http = new(handler) { BaseAddress = new Uri($"https://{Issuer}") };
        http.DefaultRequestHeaders.Authorization = new("Bearer", _adminToken);
        using HttpResponseMessage response = body is null
            ? await http.GetAsync(path, Token)
            : await http.PostAsJsonAsync(path, JsonNode.Parse(body.Replace('`', '"')), Token);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Token);
    }

    /// <summary>Creates a service account, and writes a token as the kubelet projects it.</summary>
    /// <returns>The token's file.</returns>
    public async Task<string> CreateAccountAsync(string name, string audience)
    {
        const string accounts = "/api/v1/namespaces/default/serviceaccounts";
        await CallAsync(accounts, $"{{`metadata`:{{`name`:`{name}`}}}}");
        string issued = await CallAsync($"{accounts}/{name}/token", $"{{`spec`:{{`audiences`:[`{audience}`]}}}}");
        await File.WriteAllTextAsync(At(name), (string?)JsonNode.Parse(issued)!["status"]!["token"], Token);
        return At(name);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (WatchedProcess process in _processes)
        {
            await process.DisposeAsync();
        }

        _folder.Dispose();
    }

    private string At(string name) => Path.Combine(_folder.Path, name);

    private void Launch(string program, params string[] arguments)
        => _processes.Add(new WatchedProcess(new ProcessStartInfo(program, arguments), static _ => { }));
}
