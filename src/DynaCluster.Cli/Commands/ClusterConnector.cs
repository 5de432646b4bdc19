using System.CommandLine;
using DynaCluster.Archive.Aws;
using DynaCluster.Cli.Lab;
using DynaCluster.Cli.Moving;
using DynaCluster.Cli.Views;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Client.Errors;
using DynaCluster.Doctor;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using Grpc.Core;

namespace DynaCluster.Cli.Commands;

/// <summary>Finds a node that responds. Options come first, then a lab, then DYNA_DATA, then the AWS CLI's endpoint
/// variables, and last the default port on this machine.</summary>
internal sealed partial class ClusterConnector
{
    private readonly Option<string?> _endpoint = new("--endpoint")
    {
        Description = "HTTP or gRPC address of any node, for example http://127.0.0.1:8000. Separate several addresses "
            + "with commas. Default: the node in --data, else a node of the lab in --dir, else the node in DYNA_DATA, "
            + $"else AWS_ENDPOINT_URL_DYNAMODB or AWS_ENDPOINT_URL, else {ServerAddress.Usual} or its port 8000.",
        HelpName = "ADDRESS",
    };

    private readonly Option<string?> _data = new("--data")
    {
        Description = "Data directory of a node that is running on this machine. dyna connects to that node with the "
            + "root key stored there. Default: DYNA_DATA. Without a data directory or a lab key, dyna uses the "
            + "credentials of the AWS CLI, and the server's region.",
        HelpName = "DIR",
    };

    private readonly Option<string?> _authority = new("--ca")
    {
        Description = "The cluster's CA certificate (ca.crt). This option turns on TLS. Default for an https:// "
            + "endpoint: AWS_CA_BUNDLE, else the system's trusted CAs.",
        HelpName = "FILE",
    };

    private readonly Option<string?> _folder = LabCommands.FolderOption();
    private readonly Option<string?> _region = LabCommands.RegionOption();

    private readonly CliContext _context;
    private Option<string?>? _profile;
    private ServerAddress[] _addresses = [];
    private bool _hasAnnounced;

    public ClusterConnector(CliContext context)
    {
        _context = context;
        _endpoint.Validators.Add(Endpoint.Check);
    }

    /// <summary>The command destroys or moves data, so it must not fall back to the default server when the one in
    /// the AWS variables is down.</summary>
    public bool IsDestructive { get; init; }

    /// <summary>The command also works with other servers than DynaCluster, so the default server never takes the
    /// place of the one in the AWS variables.</summary>
    public bool TakesAnyServer { get; init; }

    /// <summary>The command outlasts restarts, after which the gRPC port may be another one, or another server's.
    /// </summary>
    public bool PrefersHttpPort { get; init; }

    /// <summary>The server that was connected to, for messages.</summary>
    public string Server => _addresses[0].ToString();

    /// <param name="hasRegion">False: the command has a use of its own for --region.</param>
    public void AddTo(Command command, bool hasRegion = true)
    {
        command.Options.Add(_endpoint);
        command.Options.Add(_folder);
        command.Options.Add(_data);
        command.Options.Add(_authority);
        if (hasRegion)
        {
            command.Options.Add(_region);
        }
    }

    /// <summary>Adds an option for the cluster's credentials to a command that also has other credentials.</summary>
    public void AddProfileOption(Command command, string name) => command.Options.Add(_profile = Arguments.Text(
        name, "NAME", "AWS profile that contains the cluster's access key. Default: the credentials of the AWS CLI."));

    /// <summary>Prints, once, which server the command writes to. Call it after connecting.</summary>
    public void AnnounceWrites()
    {
        if (!_hasAnnounced)
        {
            _context.Errors.WriteLine($"Writing to DynaCluster at {Server}.");
            _hasAnnounced = true;
        }
    }

    /// <summary>For items and tables. The client is the caller's.</summary>
    public async Task<DynaClient> ConnectAsync(ParseResult parsed, CancellationToken token)
    {
        if (Array.Exists(await ResolveAsync(parsed, token), static one => (one.Fallback ?? one).Http is not null))
        {
            await ReachAsync(parsed, token);
        }

        return new DynaClient(OptionsOf(parsed));
    }

    /// <summary>Runs work with a client, and explains its failure.</summary>
    public async Task<int> RunAsync(ParseResult parsed, Func<DynaClient, Task> work, CancellationToken token)
    {
        await using DynaClient client = await ConnectAsync(parsed, token);
        try
        {
            await work(client);
            return CliExitCodes.Done;
        }
        catch (DynaException failure)
        {
            await ReachAsync(parsed, token); // if no node responds, this says why
            throw new CliException(failure.Message, failure);
        }
    }

    /// <summary>A client for long work: it says at once if nobody is there, and later waits out a restart.</summary>
    /// <param name="retriesThrottled">False if the caller handles throttling itself.</param>
    public async Task<DynaClient> ConnectPatientlyAsync(
        ParseResult parsed, CancellationToken token, bool retriesThrottled = true)
    {
        await ReachAsync(parsed, token);
        return CreatePatientClient(parsed, retriesThrottled);
    }

    /// <summary>Checks that a node responds and accepts the credentials, which need no permission for that.</summary>
    /// <exception cref="AdminException">None does.</exception>
    /// <returns>The status; an empty one if the caller may not see it.</returns>
    public async Task<ClusterStatusResponse> ReachAsync(ParseResult parsed, CancellationToken token)
    {
        (AdminClient client, ClusterStatusResponse status) = await OpenAsync(parsed, token, needsStatus: false);
        client.Dispose();
        return status;
    }

    /// <summary>The HTTP API of the connected server. The address that the user gave is the likeliest to work.
    /// </summary>
    public AwsTarget AwsTargetOf(ParseResult parsed, ClusterStatusResponse status) => new(
        _addresses[0].Http?.GetLeftPart(UriPartial.Authority) ?? AwsTarget.Of(status).Url,
        status.Region.Length > 0 ? status.Region : SecurityOf(parsed).Region);

    /// <summary>A client that waits out a restart. Call it after <see cref="OpenAsync"/>.</summary>
    public DynaClient CreatePatientClient(ParseResult parsed, bool retriesThrottled = true)
    {
        TimeSpan half = TimeSpan.FromSeconds(30); // longer than a node works on a request
        return new DynaClient(OptionsOf(parsed) with
        {
            Deadline = 2 * half,
            AttemptDeadline = half,
            RetriesMax = 30,
            RetriesThrottled = retriesThrottled,
        });
    }

    private DynaClientOptions OptionsOf(ParseResult parsed) => new()
    {
        Endpoints = [.. _addresses.Select(static address => address.Grpc)],
        Security = SecurityOf(parsed),
        FollowsPartitions = FindOperator(parsed) is null // its key counts at one node
            && !Array.Exists(_addresses, static address => address.IsHttpPort),
    };

    /// <summary>The hosts that --endpoint names. Call it after connecting.</summary>
    public string[] HostsOf(ParseResult parsed) => parsed.GetValue(_endpoint) is null
        ? []
        : [.. _addresses.Select(static address => address.Http?.Host.Trim('[', ']') ?? Names.HostOf(address.Grpc))];

    /// <summary>What the lab calls the nodes, by their ids in the cluster; none if the cluster is no lab.</summary>
    public IReadOnlyDictionary<ulong, string> NamesOf(ParseResult parsed)
        => FindLab(parsed) is { } lab
            ? lab.State.Nodes.Select(node => (node.Name, Id: LabNodeFolder.FindId(lab.Folder, node)))
                .Where(static node => node.Id is not null)
                .ToDictionary(static node => node.Id!.Value, static node => node.Name)
            : new Dictionary<ulong, string>();

    /// <summary>The node's id in the cluster.</summary>
    /// <exception cref="CliException">It is called by a name that no lab knows.</exception>
    public ulong IdOf(NodeName node, ParseResult parsed)
    {
        ulong[] ids = node.IsOfLab
            ? [.. NamesOf(parsed).Where(one => one.Value == node.ToString()).Select(static one => one.Key)]
            : [node.Number];
        return ids is [var id]
            ? id
            : throw new CliException(
                $"Cannot find a lab node {node} that belongs to the cluster. Specify the node's id, as shown by `dyna "
                + "status`.");
    }

    /// <summary>The client is the caller's; the status is what it answered first.</summary>
    /// <param name="needsStatus">If false, a caller who may not see the status gets an empty one.</param>
    /// <exception cref="AdminException">Nobody answers.</exception>
    public async Task<(AdminClient Client, ClusterStatusResponse Status)> OpenAsync(
        ParseResult parsed, CancellationToken token, bool needsStatus = true)
    {
        ServerAddress[] addresses = await ResolveAsync(parsed, token);
        AdminException? last = null;
        foreach (ServerAddress address in addresses)
        {
            AdminException? first = null;
            foreach (ServerAddress way in address.Fallback is { } http ? [address, http] : (ServerAddress[])[address])
            {
                try
                {
                    if (await TryOpenAsync(way, SecurityOf(parsed), needsStatus, token) is { } opened)
                    {
                        // If the first port of one node has failed, those of the others are in doubt too.
                        _addresses = [.. addresses.Select(one => way == address ? one : one.Fallback ?? one)];
                        return opened;
                    }
                }
                catch (AdminException e) when (!IsDeniedByPolicy(e))
                {
                    last = first = first is null || IsRejection(e) ? e : first;
                    if (way.Fingerprint is null && (IsDestructive || IsRejection(e)))
                    {
                        break; // nothing shows that the fallback is the same server
                    }
                }
            }
        }

        if (last is not null && IsRejection(last))
        {
            throw new AdminException(
                $"{last.Message}{Environment.NewLine}On a node's machine, use --data DIR. On other machines, use "
                    + "--ca FILE for TLS, and set the access key as for the AWS CLI (AWS_ACCESS_KEY_ID and "
                    + "AWS_SECRET_ACCESS_KEY)."
                    + (new AwsSettings() is { Profile.Provider: not null, WhyNoCredentials: { } why } ? " " + why : ""),
                last);
        }

        throw new AdminException(
            addresses[^1] switch
            {
                { IsOtherHttp: true } other => $"{other} is an HTTP port of another service. Specify the gRPC "
                    + $"port of a node, usually {Endpoint.UsualPort}: --endpoint {Endpoint.Form}",
                { Http: not null } node => $"dyna cannot reach the gRPC port of {node}: {last!.Message} If the ports "
                    + $"are mapped, publish the gRPC port too and specify it: --endpoint {Endpoint.Form}",
                _ when last!.InnerException is RpcException { StatusCode: StatusCode.Cancelled } // there was one
                    => $"{last.Message} (If the server is starting or waits to join a cluster, its log says why.)",
                _ => last.Message
                    + " (Start the server, or specify its HTTP or gRPC address with --endpoint.)",
            },
            last!);
    }

    /// <summary>A node that exchanges changes with other regions. The client is the caller's.</summary>
    /// <exception cref="AdminException">Nobody answers.</exception>
    /// <exception cref="CliException">There is none.</exception>
    public async Task<AdminClient> OpenReplicatorAsync(ParseResult parsed, CancellationToken token)
    {
        (AdminClient client, ClusterStatusResponse status) = await OpenAsync(parsed, token);
        NodeReport[] replicators = [.. status.Nodes.Where(node
            => node.Definition is { State: NodeState.Active, Replicator: true }
                && (node.Alive || node.Definition.Id == status.AnsweredBy))]; // a busy node can miss its own query
        if (replicators.Any(node => node.Definition.Id == status.AnsweredBy))
        {
            return client;
        }

        client.Dispose();
        string address = replicators.FirstOrDefault()?.Definition.GrpcAddress ?? throw new CliException(
            "No reachable node of the cluster has the replicator role. Start a node with that role and retry.");
        client = new AdminClient(address, SecurityOf(parsed));
        if (_addresses[0].IsHttpPort && (await client.StatusAsync(token)).ClusterId != status.ClusterId)
        {
            client.Dispose();
            throw new CliException($"{address} belongs to another cluster here. Pass a replicator to --endpoint.");
        }

        return client;
    }

    /// <summary>The credentials and TLS settings for another region.</summary>
    /// <param name="profile">The AWS profile with that region's key; null: the same key as for this region.</param>
    /// <exception cref="CliException">The profile has no credentials.</exception>
    public ClientSecurity SecurityFor(string region, string? profile, ParseResult parsed)
    {
        ClientSecurity security = SecurityOf(parsed) with { Region = region };
        if (profile is null && FindOperator(parsed) is null) // a data directory's key is valid only at its own node
        {
            return security;
        }

        AwsSettings aws = new(profile);
        return profile is not null && aws.WhyNoCredentials is { } why
            ? throw new CliException(why)
            : security with { Credentials = aws.Credentials };
    }

    /// <returns>Null if the address belongs to another cluster, and has a fallback.</returns>
    private static async Task<(AdminClient, ClusterStatusResponse)?> TryOpenAsync(
        ServerAddress address, ClientSecurity security, bool needsStatus, CancellationToken token)
    {
        AdminClient? client = new(address.Grpc, security);
        try
        {
            ClusterStatusResponse status = await client.StatusAsync(token);
            string found = GrpcLocation.FingerprintOf(status.ClusterId);
            return (address.Fingerprint ?? found) == found ? (Interlocked.Exchange(ref client, null), status)
                : address.Fallback is not null ? null
                : throw new CliException($"The HTTP and gRPC ports of {address} belong to different clusters. "
                    + $"If the ports are mapped, specify the mapped gRPC port: --endpoint {Endpoint.Form}");
        }
        catch (AdminException e) when (!needsStatus && IsDeniedByPolicy(e))
        {
            return (Interlocked.Exchange(ref client, null)!, new ClusterStatusResponse()); // not handed out yet
        }
        finally
        {
            client?.Dispose();
        }
    }

    private static bool IsRejection(AdminException failure) => failure.InnerException is RpcException refused
        && (refused.StatusCode is StatusCode.Unauthenticated or StatusCode.PermissionDenied
            || GrpcChannels.FindTlsFault(refused.Status.DebugException) is not null);

    internal static bool IsDeniedByPolicy(AdminException failure)
        => failure.InnerException is RpcException { StatusCode: StatusCode.PermissionDenied } denied
            && uint.TryParse(denied.Trailers.GetValue("dyna-error-code"), out uint code)
            && (ErrorCode)code == ErrorCode.NotAuthorized;

    /// <summary>The credentials and TLS settings for this cluster.</summary>
    public ClientSecurity SecurityOf(ParseResult parsed)
    {
        string? authority = parsed.GetValue(_authority);
        string? profile = _profile is null ? null : parsed.GetValue(_profile);
        if (profile is not null && (FindOperator(parsed) is not null || FindLab(parsed) is { State.Auth: true }))
        {
            throw new CliException($"--data and labs supply their own key. Use {_profile!.Name} with --endpoint.");
        }

        if (FindOperator(parsed) is { } own)
        {
            authority ??= own.AuthorityFile;
            return new ClientSecurity { Credentials = own.Credentials, Region = own.Region, AuthorityFile = authority };
        }

        if (FindLab(parsed) is { State.Auth: true } lab)
        {
            return LabSecrets.SecurityOf(lab.Folder, lab.State);
        }

        AwsSettings aws = new(profile);
        if (profile is not null && aws.WhyNoCredentials is { } why)
        {
            throw new CliException($"{why} Specify a profile with a key from `dyna keys create`.");
        }

        bool usesTls = parsed.GetValue(_endpoint)?.Contains("https://", StringComparison.Ordinal)
            ?? _addresses is [{ Http.Scheme: "https" }];
        ClientSecurity security = new()
        {
            Credentials = aws.Credentials,
            DefaultRegion = aws.Region ?? LabState.RegionDefault,
            AuthorityFile = authority ?? (usesTls ? AwsSettings.Variable("AWS_CA_BUNDLE") : null),
            UsesTls = usesTls,
        };
        return parsed.GetValue(_region) is { } region ? security with { Region = region } : security;
    }
}
