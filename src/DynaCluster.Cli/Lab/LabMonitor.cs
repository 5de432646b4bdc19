using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cli.Lab;

/// <summary>Polls a lab's processes, data directories and endpoints.</summary>
internal sealed class LabMonitor(string folder) : IDisposable
{
    private static readonly TimeSpan s_doorPatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_statusPatience = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, AdminClient> _clients = [];
    private readonly HttpClient _doors = new(CreateTransport(LabSecrets.AuthorityFile(folder)))
    {
        Timeout = s_doorPatience,
    };

    public async Task<LabSnapshot> LookAsync(LabState state, CancellationToken token)
    {
        Task<ClusterStatusResponse?> asking = StatusAsync(state, token);
        LabNodeSnapshot[] nodes = await Task.WhenAll(state.Nodes.Select(node => LookAsync(state, node, token)));
        ClusterStatusResponse? status = await asking;
        return new LabSnapshot(state.Region, [.. nodes.Select(node => AsMember(node, status))], status)
        {
            HasRouters = state.Stretch is null,
        };
    }

    public void Dispose()
    {
        _doors.Dispose();
        foreach (AdminClient client in _clients.Values)
        {
            client.Dispose();
        }
    }

    private static SocketsHttpHandler CreateTransport(string authority) => new()
    {
        UseProxy = false,
        SslOptions =
        {
            CertificateChainPolicy = File.Exists(authority) ? Authorities.Read(authority).CreatePolicy() : null,
        },
    };

    private static LabNodeSnapshot AsMember(LabNodeSnapshot look, ClusterStatusResponse? status)
        => look.Id is { } id && status?.Nodes.FirstOrDefault(node => node.Definition.Id == id) is
        { Definition.State: NodeState.Removed }
            ? look with { Stage = LabNodeStage.Removed }
            : look;

    private async Task<LabNodeSnapshot> LookAsync(LabState state, LabNode node, CancellationToken token)
    {
        ulong? id = LabNodeFolder.FindId(folder, node);
        LabNodeStage stage = ProcessStamp.Of(node) switch
        {
            null => LabNodeStage.Stopped,
            { IsPaused: true } => LabNodeStage.Paused,
            _ when id is null => LabNodeStage.Starting,

            // Only its gRPC port can be reached from here, so the cluster's status decides.
            _ when state.Stretch is not null && node.HasNetwork => LabNodeStage.Ready,
            _ => await IsReadyAsync(node, token) ? LabNodeStage.Ready : LabNodeStage.Joined,
        };
        return new LabNodeSnapshot(node, stage, id);
    }

    private async Task<bool> IsReadyAsync(LabNode node, CancellationToken token)
    {
        try
        {
            using HttpResponseMessage answer = await _doors.GetAsync(
                new Uri(node.ReadyDoor), token);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !token.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Of the first node that answers.</summary>
    private async Task<ClusterStatusResponse?> StatusAsync(LabState state, CancellationToken token)
    {
        foreach (LabNode node in state.Nodes.Where(node => ProcessStamp.Of(node) is { IsPaused: false }
            && LabNodeFolder.IsMember(folder, node)))
        {
            using CancellationTokenSource late = new(s_statusPatience, TimeProvider.System);
            using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
            try
            {
                ClusterStatusResponse status = await To(node.AdminEndpoint, state).StatusAsync(ending.Token);
                if (status.Nodes.Count > 0)
                {
                    return status;
                }
            }
            catch (AdminException)
            {
                // The next one may answer.
            }
            catch (OperationCanceledException) when (!token.IsCancellationRequested)
            {
                // So may it.
            }
        }

        return null;
    }

    private AdminClient To(string endpoint, LabState state)
    {
        if (!_clients.TryGetValue(endpoint, out AdminClient? client))
        {
            client = new AdminClient(endpoint, LabSecrets.SecurityOf(folder, state));
            _clients.Add(endpoint, client);
        }

        return client;
    }
}
