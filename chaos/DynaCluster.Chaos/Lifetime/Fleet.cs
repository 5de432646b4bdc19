using System.Collections.Immutable;
using DynaCluster.Chaos.Clients;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using Google.Protobuf;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>The nodes of one region, with TLS, access keys, encryption at rest and an archive in S3.</summary>
internal sealed class Fleet : IAsyncDisposable
{
    /// <summary>Short enough that a run must renew its certificates.</summary>
    public const int CertificateDays = 60;

    private static readonly JsonParser s_parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    private readonly Caller _operator;

    public Fleet(Site site, string region, string server)
    {
        (Site, Region, Server) = (site, region, server);
        (Keys, Dyna) = (new RegionKeys(site, region), new Dyna(this));
        _operator = new Caller(this, Keys.Administrator, "dynacluster");
        Administrator = new Caller(this, Keys.Administrator);
    }

    public Site Site { get; }

    public string Region { get; }

    public RegionKeys Keys { get; }

    public Dyna Dyna { get; }

    public Caller Administrator { get; }

    /// <summary>The program for the next starts.</summary>
    public string Server { get; set; }

    /// <summary>Since when the region has had the current feature level, and its periodic tasks have used it.</summary>
    public long UpgradedMs { get; set; } = long.MaxValue;

    /// <summary>Further options for the next starts.</summary>
    public IReadOnlyList<string> Options { get; set; } = [];

    /// <summary>The members, oldest first.</summary>
    public ImmutableList<Member> Nodes { get; private set; } = [];

    public IEnumerable<Member> Running => Nodes.Where(static node => node.Process is not null);

    /// <summary>Creates the keys, and a cluster with one node in each zone.</summary>
    public async Task CreateAsync(int zones, int groups)
    {
        await Dyna.RunAloneAsync(
            "certs", "create", Keys.Authority, "--region", Region, "--host", "127.0.0.1",
            "--days", $"{CertificateDays}");
        Keys.Distribute();
        Keys.Master = [await CreateMasterKeyAsync()];
        await File.WriteAllTextAsync(
            Keys.AdministratorFile, CredentialsFile.Format(Keys.Administrator, Region), Site.Token);
        Add("z1", "--groups", $"{groups}", "--first-key", Keys.AdministratorFile);
        for (int zone = 2; zone <= zones; zone++)
        {
            Add($"z{zone}");
        }

        await UntilWholeAsync();
    }

    public async Task<string> CreateMasterKeyAsync()
    {
        string file = Keys.At($"master-{Site.Clock.NowMs}.key");
        await Dyna.RunAloneAsync("encryption", "keygen", file);
        return file;
    }

    /// <summary>Starts a node with an empty data directory. The first one creates a cluster.</summary>
    public Member Add(string zone, params string[] options)
    {
        Nodes = Nodes.Add(StartNew(zone, options));
        return Nodes[^1];
    }

    /// <summary>Like a load balancer, it sends requests to the new node only when that is ready.</summary>
    public async Task<Member> AddWhenReadyAsync(string zone)
    {
        Member node = StartNew(zone, []);
        await node.UntilReadyAsync();
        Nodes = Nodes.Add(node);
        return node;
    }

    public void Start(Member node, params string[] options)
    {
        NodeSetup own = node.Setup;
        string others = string.Join(',', Nodes.Remove(node).Select(static other => other.Setup.NodeAddress));
        node.Start(
            Server,
            [
                "--data", own.Data, "--port", $"{own.Port}", "--grpc-port", $"{own.GrpcPort}", "--node-port",
                $"{own.NodePort}", "--admin-port", $"{own.AdminPort}", "--zone", own.Zone, "--region", Region,
                "--certs", Keys.Certificates, "--auth", "on", "--memory", "512MiB", "--disk-reserve", "64MiB",
                "--master-key", string.Join(',', Keys.Master.Select(static file => $"file:{file}")),
                "--archive", $"s3://archive/{Region}", "--s3-endpoint", Site.S3.Url, "--journal-interval", "500ms",
                .. others.Length > 0 ? ["--join", others] : (string[])[], .. Options, .. options,
            ]);
    }

    /// <summary>Takes a node out of the load balancer and of Prometheus.</summary>
    public void Withdraw(Member node) => Nodes = Nodes.Remove(node);

    /// <summary>Stops a node for good, and deletes its data.</summary>
    public async Task DiscardAsync(Member node, int signal)
    {
        Withdraw(node);
        await node.StopAsync(signal);
        Directory.Delete(node.Setup.Data, recursive: true);
    }

    public async Task RestartAsync(Member node)
    {
        await node.StopAsync(Signals.Terminate);
        Start(node);
        await UntilWholeAsync();
    }

    public async Task RestartAllAsync()
    {
        foreach (Member node in Nodes)
        {
            await RestartAsync(node);
        }
    }

    /// <summary>Calls an operator's method that needs no arguments.</summary>
    /// <returns>Null if the call is rejected, as it is while a new cluster stores its first key.</returns>
    public async Task<T?> AskAsync<T>(string method)
        where T : class, IMessage, new()
        => await _operator.SendAsync($"DynaCluster.{method}", "{}") is { Fate: Fate.Done } answer
            ? s_parser.Parse<T>(answer.Body.GetRawText())
            : null;

    public async Task<string> IdOfAsync(Member node)
    {
        ClusterStatusResponse status = await UntilWholeAsync();
        return $"{status.Nodes.Last(one => one.Definition.NodeAddress == node.Setup.NodeAddress).Definition.Id}";
    }

    /// <summary>Waits until every running node is reachable and every group accepts writes. If all nodes run, each
    /// group must also have all of its replicas.</summary>
    public async Task<ClusterStatusResponse> UntilWholeAsync()
    {
        ClusterStatusResponse status = new();
        await Site.UntilAsync(async () =>
        {
            ViolationException.ThrowIfAny(Site.FindExit()); // the status needs some time to show it
            status = await AskAsync<ClusterStatusResponse>("ClusterStatus") ?? new() { Summary = "It is rejected." };
            bool Responds(Member node)
                => status.Nodes.Any(one => one.Alive && one.Definition.NodeAddress == node.Setup.NodeAddress);
            return status.Writable && Running.All(Responds) && (status.Complete || Running.Count() < Nodes.Count)
                ? null
                : $"The status of {Region}: {status.Summary}";
        });
        return status;
    }

    /// <summary>Waits until no job runs, and the archive has every write from before a time.</summary>
    public Task UntilArchivedAsync(long timeMs) => Site.UntilAsync(async () =>
        await AskAsync<ArchiveStatusResponse>("ArchiveStatus") is not { Refusal: "" } status
            ? $"The archive of {Region} has no status."
            : status.OpenJobs is [var job, ..]
            ? $"A job of {Region} is open: {job.Id.Kind} {job.Table?.Name} {job.Delay}"
            : status.Tables.FirstOrDefault(one => one.LatestMs < timeMs || one.Window is not { CopiedAtMs: > 0 })
                is { } late
            ? $"The archive of {Region} is behind: {LackOf(late, timeMs)}"
            : null);

    public async ValueTask DisposeAsync()
    {
        _operator.Dispose();
        Administrator.Dispose();
        foreach (Member node in Nodes)
        {
            await node.DisposeAsync();
        }
    }

    private static string LackOf(TableProtection table, long timeMs) => table.Window is { CopiedAtMs: > 0 }
        ? $"the journal of {table.TableName} ends at {Dyna.TextOf(table.LatestMs)}, before {Dyna.TextOf(timeMs)}."
        : $"{table.TableName} has no base copy.";

    private Member StartNew(string zone, string[] options)
    {
        Dictionary<string, string> environment = new(Site.Clock.Environment)
        {
            ["AWS_ACCESS_KEY_ID"] = "chaos",
            ["AWS_SECRET_ACCESS_KEY"] = "chaos",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
        };
        Member node = Site.NewNode(zone, environment);
        Start(node, options);
        return node;
    }
}
