using System.Security.Cryptography.X509Certificates;
using Amazon.DynamoDBv2;
using Amazon.Runtime;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cluster.Tests.Cli.Setup;

/// <summary>Runs the unchanged files of dyna cluster init. Each node has its own network namespace, and sees its own
/// directory at the data path. A fourth namespace is for the load balancer and Prometheus.</summary>
internal sealed class GeneratedCluster : IAsyncDisposable
{
    private const int Count = 3;
    private const int LogLinesShown = 25;

    private readonly RunFolder _folder;
    private readonly NetworkLab _network;
    private readonly Dictionary<string, NodeProcess> _processes = [];

    private GeneratedCluster(RunFolder folder, NetworkLab network) => (_folder, _network) = (folder, network);

    public string[] Hosts => [.. Enumerable.Range(0, Count).Select(_network.AddressOf)];

    public string LoadBalancer => _network.AddressOf(Count);

    public AccessCredentials AdminKey => CredentialsFile.Read(At("secrets/admin.credentials")).RequireCredentials();

    public static async Task<GeneratedCluster> CreateAsync()
    {
        RunFolder folder = await RunFolder.CreateAsync();
        (NetworkLab? network, string lack) = await NetworkLab.TryBuildAsync(Count + 1, folder);
        if (network is null)
        {
            await folder.DisposeAsync();
            Assert.Skip(lack);
        }

        GeneratedCluster cluster = new(folder, network);
        string PathOf(string name) => Directory.CreateDirectory(folder.At(name)).FullName;
        (int code, string output) = await LabCli.RunInAsync(
            folder.Path, "cluster", "init", "files", "--hosts", string.Join(',', cluster.Hosts), "--zones", "a,b,c",
            "--archive", PathOf("archive"), "--node-data", PathOf("data"), "--binary", ServerBinary.Path,
            "--load-balancer", cluster.LoadBalancer);
        Assert.True(code == 0, output);
        return cluster;
    }

    /// <summary>The path of a generated file.</summary>
    public string At(string name) => _folder.At("files/" + name);

    public string DiskOf(int node) => _folder.At($"disk{node}");

    public string LogOf(string name) => File.ReadAllText(_folder.At(name + ".log"));

    public async Task StartAllAsync(params string[] options)
    {
        for (int node = 0; node < Count; node++)
        {
            Start(node, options);
        }

        await WaitUntilWholeAsync();
    }

    /// <summary>Does what the node's systemd unit does, except that it changes neither the user nor the limits.
    /// </summary>
    public void Start(int node, params string[] options)
    {
        string enter = $"mkdir -p -m 700 {DiskOf(node)} && mount --bind {DiskOf(node)} {_folder.At("data")} "
            + $"&& cd {At("nodes/" + Hosts[node])} && exec \"$@\"";
        Launch($"node{node}", node, ["unshare", "--mount", "sh", "-c", enter, "sh", ServerBinary.Path, .. options]);
    }

    /// <summary>Starts a program in the load balancer's namespace.</summary>
    public void StartProgram(params string[] command) => Launch(command[0], Count, command);

    /// <summary>Waits for the end of the process.</summary>
    public async Task KillAsync(int node, int signal = Signals.Kill)
    {
        _processes[$"node{node}"].Send(signal);
        Assert.True(await _processes[$"node{node}"].WaitForExitAsync(Eventually.Patience));
    }

    public Task WaitUntilWholeAsync() => Eventually.IsSoAsync("three nodes have all replicas", async ()
        => await RunAsync("status", "--check") is var (code, output)
            && code == 0 && output.Contains("All 3 nodes are up") ? null : output);

    /// <summary>Runs dyna as the output of dyna cluster init says.</summary>
    public Task<(int ExitCode, string Output)> RunAsync(params string[] command) => LabCli.RunWithAsync(
        [
            ("AWS_SHARED_CREDENTIALS_FILE", At("secrets/admin.credentials")), ("AWS_REGION", "us-east-1"),
            ("AWS_ACCESS_KEY_ID", ""), ("AWS_PROFILE", ""), ("AWS_EC2_METADATA_DISABLED", "true"),
        ],
        At(""),
        [.. command, "--endpoint", string.Join(',', Hosts.Select(static host => host + ":8001")), "--ca", "ca.crt"]);

    public async Task<string> DynaAsync(params string[] command)
    {
        (int code, string output) = await RunAsync(command);
        Assert.True(code == 0, output);
        return output;
    }

    /// <summary>A client that checks the certificate's name, and never retries a request.</summary>
    public AmazonDynamoDBClient CreateClient(string host) => new(
        new BasicAWSCredentials(AdminKey.KeyId, AdminKey.Secret),
        new AmazonDynamoDBConfig
        {
            ServiceURL = $"https://{host}:8000",
            AuthenticationRegion = "us-east-1",
            MaxErrorRetry = 0,
            MaxStaleConnectionRetries = 0,
            HttpClientFactory = new Trusting(At("ca.crt")),
        });

    public async ValueTask DisposeAsync()
    {
        foreach ((string name, NodeProcess process) in _processes)
        {
            process.Send(Signals.Kill);
            await process.WaitForExitAsync(Eventually.Patience);
            process.Dispose();
            TestContext.Current.TestOutputHelper?.WriteLine(
                string.Join('\n', LogOf(name).Split('\n').TakeLast(LogLinesShown).Prepend(name)));
        }

        await _folder.DisposeAsync();
    }

    private void Launch(string name, int place, string[] command)
    {
        _processes.GetValueOrDefault(name)?.Dispose();
        NodeSetup setup = new(place, _network.AddressOf(place), 0, 0, 0)
        {
            Data = "",
            Log = _folder.At(name + ".log"),
            Prefix = _network.PrefixOf(place),
            Server = command[0],
            Environment = new() { ["PATH"] = Environment.GetEnvironmentVariable("PATH") + ":/usr/sbin" },
        };
        _processes[name] = NodeProcess.Start(setup, command[1..]);
        _folder.NoteProcess(_processes[name].Id);
    }

    private sealed class Trusting(string authorityFile) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = new()
            {
                CertificateChainPolicy = new X509ChainPolicy
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    RevocationMode = X509RevocationMode.NoCheck,
                    CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(authorityFile) },
                },
            },
        });
    }
}
