using System.Security.Cryptography;
using System.Text.Json;
using DynaCluster.Model.Encryption;
using DynaCluster.Node.Cluster;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Server.Folders;
using DynaCluster.Server.Listeners;
using DynaCluster.Server.Logging;
using DynaCluster.Server.Options;
using DynaCluster.Server.Security;

namespace DynaCluster.Server.Inspection;

/// <summary>Describes this process and its machine for `dyna doctor` and `dyna debug`. Thread-safe.</summary>
internal sealed class NodeInspector(
    ServerOptions options, ProcessLog log, ClusterNode node, ServerSecrets secrets, MetricsEndpoint metrics)
{
    private const string BootIdFile = "/proc/sys/kernel/random/boot_id";
    private const string PodVariable = "KUBERNETES_SERVICE_HOST";

    private static readonly TimeSpan s_diskPatience = TimeSpan.FromSeconds(3);
    private static readonly string[] s_supervisorVariables =
        ["INVOCATION_ID", "SUPERVISOR_ENABLED", PodVariable, "DYNACLUSTER_IN_IMAGE"];

    private readonly Lock _gate = new();
    private Task<NodeInspection>? _files;

    public required NextStartMonitor NextStart { get; init; }

    public required HealthCheckers Checkers { get; init; }

    private static bool IsPod => Environment.GetEnvironmentVariable(PodVariable) is [_, ..];

    public async Task<NodeInspection> InspectAsync(NodeInspectionRequest request)
    {
        if (Enum.TryParse(request.LogLevel, ignoreCase: true, out LogLevel level))
        {
            log.Level.Set(level);
            ConsoleLogging.CreateStartupLogger(log.Logging).LogLevelChanged(level);
        }

        NodeInspection found = new()
        {
            Node = node.Identity.Node,
            Version = ServerVersion.Text,
            Settings = { Settings() },
            LogLevel = log.Level.Level.ToString().ToLowerInvariant(),
            OpenFileLimit = OpenFileLimit.Read(),
            MemoryBytes = options.MemoryBytes ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
            HasMasterKeyWithData = StartupKeys.FindExposedKeys(options).Any(),
            RequiresCredentials =
                options.Auth == AuthMode.On || node.Host.Catalog.Current.Identities.CredentialsRequired,
            HasSupervisor = Environment.ProcessId == 1
                || s_supervisorVariables.Any(static name => Environment.GetEnvironmentVariable(name) is [_, ..]),
            IsPod = IsPod,
            MayCreateCluster = options.Join.All(seed => seed == node.Address) || BootstrapFile.Exists(options),
            ExportsMetrics = log.ExportsMetrics,
            CertificateNames = { secrets.ClientCertificate is { } shown ? CertificateNames.Of(shown) : [] },
            Authorities =
            {
                (secrets.Node?.Current.Authorities.Certificates ?? [])
                    .Select(static one => one.GetCertHashString(HashAlgorithmName.SHA256)).Order(),
            },
            LoadBalancers = { Checkers.Find() },
            Metrics = request.WithDetails ? await metrics.ReadAsync() : "",
            Events = { request.WithDetails ? log.Recent.Read() : [] },
        };
        if (secrets.CertificateSecondsLeft is { } left)
        {
            found.CertificateSeconds = (long)left;
        }

        if (metrics.SinceScrape is { } since)
        {
            found.ScrapedSecondsAgo = (long)since.TotalSeconds;
        }

        found.MergeFrom(await ReadFilesAsync());
        return found;
    }

    /// <summary>A command, a URL or a template's parameters may contain a secret.</summary>
    private static string WithoutSecrets(string option, string value)
        => option == OptionTable.SeedParameters.Name ? "(omitted)"
        : option == OptionTable.MasterKey.Name ? string.Join(',', MasterKeySource.Split(value).Select(
            static source => source.StartsWith("exec:", StringComparison.Ordinal) ? "exec:(omitted)" : source))
        : option.EndsWith("-endpoint", StringComparison.Ordinal) && Uri.TryCreate(value, UriKind.Absolute, out Uri? url)
            ? $"{url.Scheme}://{url.Authority}"
        : value;

    private static bool IsReadableByAll(string path) => !OperatingSystem.IsWindows() && Path.Exists(path)
        && (File.GetUnixFileMode(path) & (UnixFileMode.OtherRead | UnixFileMode.OtherExecute)) != 0
        && (Path.GetDirectoryName(path) is not { } parent || IsReadableByAll(parent));

    private Dictionary<string, string> Settings() => JsonElement.Parse(ConfigPrinter.Print(options, null))
        .EnumerateObject().ToDictionary(
            static setting => setting.Name,
            static setting => WithoutSecrets(
                setting.Name,
                setting.Value.ValueKind == JsonValueKind.String ? $"{setting.Value}" : setting.Value.GetRawText()));

    /// <summary>A disk or share that hangs blocks one thread, and leaves these facts unknown.</summary>
    private async Task<NodeInspection> ReadFilesAsync()
    {
        Task<NodeInspection> reading;
        lock (_gate)
        {
            reading = _files = _files is { IsCompleted: false } ? _files : Task.Factory.StartNew(
                ReadFiles, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }

        try
        {
            Task<string?> start = NextStart.CheckAsync();
            await Task.WhenAll(reading, start).WaitAsync(s_diskPatience, TimeProvider.System);
            return new NodeInspection(await reading) { StartProblem = await start ?? "" };
        }
        catch (Exception e) when (e is TimeoutException or IOException or UnauthorizedAccessException)
        {
            return new NodeInspection { FileProblem = e is TimeoutException ? "a disk or share hangs" : e.Message };
        }
    }

    private NodeInspection ReadFiles()
    {
        SecurityOptions security = options.Security;
        string[] certificates = [.. new[] { security.Certs, security.PublicCerts }.OfType<string>()];

        // Kubernetes chooses the mode of a volume, and no other user has that volume at this path.
        IEnumerable<string> secretPaths = security.Paths.Except(certificates).Concat(IsPod ? [] : [options.Data])
            .Concat(certificates.Select(static folder => Path.Combine(folder, CertificateFiles.KeyName)));
        return new NodeInspection
        {
            Machine = File.Exists(BootIdFile) ? File.ReadAllText(BootIdFile).Trim() : "",
            DataDisk = Mounts.Find(options.Data),
            ArchiveDisk = options.Backups.ArchiveDirectory is { } archive ? Mounts.Find(archive) : null,
            ExposedPaths = { secretPaths.Where(IsReadableByAll) },
            HasOldUnit = false, // if it is absent, the previous version's doctor reports an unsafe systemd unit
            HasAuthorityKey = certificates.Any(
                static folder => File.Exists(Path.Combine(folder, CertificateFiles.AuthorityKeyName))),
        };
    }
}
