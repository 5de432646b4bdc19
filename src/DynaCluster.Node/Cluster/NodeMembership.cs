using System.Net;
using System.Net.Sockets;
using DynaCluster.Consensus.Ports;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Storage.Folders;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>A starting node's identity in its cluster, and its address there.</summary>
/// <param name="Port">The port advertised to other nodes; null if none has been advertised yet.</param>
internal sealed record NodeMembership(NodeIdentity Identity, NodeDefinition Definition, BoundPort? Port)
{
    /// <summary>Null unless the node replaces the one whose data directory it has.</summary>
    public NodeRebuild? Rebuild { get; init; }

    /// <summary>Determines the node's cluster, which may require waiting for other nodes.</summary>
    /// <exception cref="FolderRefusedException">The cluster rejects the node, or has one that is too old. An existing
    /// data directory is unchanged.</exception>
    public static async Task<NodeMembership> JoinAsync(
        DiskNodeSettings settings, ILoggerFactory logging, CancellationToken token)
    {
        using ClusterClients clients = settings.OpenClients(run: 0);
        NodeDefinition definition = new()
        {
            Zone = settings.Zone,
            StretchZones = { settings.StretchZones },
            // Joining and announcing replace the level of --hold-level with that of the cluster, if there is one.
            Level = settings.HoldsLevel ? FeatureLevels.Lowest : FeatureLevels.Supported,
            Tls = settings.Certificates is not null,
            MasterKeys = { settings.Keys.Master.Ids },
            ThrowawayKey = settings.Keys.IsThrowaway,
            Kinesis = settings.Groups.Kinesis.HasEndpoint,
            GrpcAddress = settings.GrpcAddress,
            HttpAddress = settings.HttpAddress,
            Storage = settings.IsStorage,
            Replicator = settings.IsReplicator,
        };
        (NodeIdentity identity, BoundPort? port) =
            await FindIdentityAsync(settings, definition, clients, logging, token);
        if (port is null) // joining has checked its seed
        {
            IEnumerable<string> members = new CatalogCopyFile(settings.Folder, settings.Keys).Load() is { } saved
                ? ProgramCheck.FindDoubtful(saved.Nodes, identity.Node)
                : settings.Entry.Seeds;
            await new ProgramCheck(identity.Cluster, clients).RequireAsync(members, token);
        }

        definition.Id = identity.Node;
        definition.State = NodeState.Active;
        definition.Incarnation = ClusterClient.NameOf(identity.Incarnation);
        definition.JoinedAtMs = settings.Time.GetUtcNow().ToUnixTimeMilliseconds();
        return new NodeMembership(identity, definition, port);
    }

    /// <returns>The identity, and the port if joining has already advertised one.</returns>
    private static async Task<(NodeIdentity Identity, BoundPort? Port)> FindIdentityAsync(
        DiskNodeSettings settings, NodeDefinition definition, ClusterClients clients, ILoggerFactory logging,
        CancellationToken token)
    {
        Guid incarnation = RandomIds.Guid(settings.Random);
        ILogger events = logging.CreateLogger("DynaCluster.Node");
        ClusterEntry entry = new(
            settings.Folder, definition, settings.Entry,
            new ClusterEntryParts(
                settings.Region, settings.Account, clients, settings.Random, settings.Time, events))
        {
            HoldsLevel = settings.HoldsLevel,
        };
        if (settings.Entry.Seeds.Count == 0 || NodeIdentity.Find(settings.Folder) is not null)
        {
            return (await entry.FindAsync(incarnation, token), null);
        }

        BoundPort port = TakePort(settings);
        try
        {
            // The founder waits until every other node reports through this listener that it knows no cluster.
            await using NodePort listener = await NodePort.OpenAsync(
                port, logging,
                [NodePortService.Of<EntryService>(
                    new EntryServiceParts(incarnation, settings.Entry.Bootstraps) { Seen = () => entry.Seen })],
                settings.Certificates);
            definition.NodeAddress = AddressOf(settings, port);
            NodeIdentity identity = await entry.FindAsync(incarnation, token);
            events.NodeJoined(identity.Node, identity.Cluster);
            return (identity, port);
        }
        catch
        {
            await port.DisposeAsync();
            throw;
        }
    }

    /// <exception cref="IOException">The port cannot be bound.</exception>
    public static BoundPort TakePort(DiskNodeSettings settings)
    {
        (IPAddress address, int wanted) = (settings.NodePort.Address, settings.NodePort.Port);
        int[] ports = settings.IsNodePortFixed && wanted != 0
            ? [wanted]
            : [LastPort.Find(settings.Folder) ?? wanted, wanted, 0];
        SocketException? failure = null;
        foreach (int choice in ports.Distinct())
        {
            try
            {
                return BoundPort.Take(new IPEndPoint(address, choice));
            }
            catch (SocketException e)
            {
                failure = e;
            }
        }

        throw new IOException(
            $"Cannot listen on port {wanted} of {address}: {failure!.Message}", failure); // ports is never empty
    }

    public static string AddressOf(DiskNodeSettings settings, IPEndPoint bound)
        => NodeAddresses.Format(settings.AdvertisedHost ?? bound.Address.ToString(), bound.Port);
}
