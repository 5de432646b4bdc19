using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Storage.Folders;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>How a node with an empty data directory joins or creates a cluster.</summary>
/// <param name="Seeds">host:port of other nodes. If empty, the node creates its own cluster.</param>
/// <param name="Bootstraps">The node creates the cluster once every seed has reported that it knows none. If several
/// bootstrapping nodes list each other as seeds, the one with the smallest incarnation creates it and the others
/// join.</param>
/// <param name="DataGroups">Number of data groups, if this node creates the cluster.</param>
public sealed record ClusterEntrySettings(IReadOnlyList<string> Seeds, bool Bootstraps, int DataGroups);

/// <summary>
/// Determines a node's identity: reads it from the data directory, or else creates or joins a cluster.
/// </summary>
/// <param name="self">The node's description of itself: addresses, zone, roles.</param>
public sealed class ClusterEntry(
    string folder, NodeDefinition self, ClusterEntrySettings settings, ClusterEntryParts parts)
{
    private volatile ByteString[] _seen = [];

    /// <summary>The incarnations of the waiting seeds that have responded to this node.</summary>
    public IReadOnlyList<ByteString> Seen => _seen;

    /// <summary>Whether the node joins with the cluster's feature level instead of its own.</summary>
    public bool HoldsLevel { get; init; }

    /// <summary>
    /// Completes when the node's identity is durable. Retries for as long as the node has to wait for other nodes.
    /// </summary>
    /// <param name="incarnation">The incarnation to use if the data directory is new.</param>
    /// <exception cref="FolderRefusedException">The identity in the data directory cannot be used, or the cluster
    /// rejects the node; the message says what to do.</exception>
    public async Task<NodeIdentity> FindAsync(Guid incarnation, CancellationToken token)
    {
        if (NodeIdentity.Find(folder) is { } known)
        {
            return known;
        }

        NodeIdentity identity = settings.Seeds.Count == 0
            ? CreateCluster(incarnation)
            : await JoinOrCreateAsync(incarnation, token);
        identity.Save(folder);
        return identity;
    }

    private NodeIdentity CreateCluster(Guid incarnation)
        => new(RandomIds.Guid(parts.Random), 1, incarnation, settings.DataGroups);

    private async Task<NodeIdentity> JoinOrCreateAsync(Guid incarnation, CancellationToken token)
    {
        string loggedReason = "";
        Outage outage = new(parts.Time);
        while (true)
        {
            (NodeIdentity? joined, bool allKnowNone, string reason) = await TrySeedsAsync(incarnation, token);
            if (joined is not null)
            {
                return joined;
            }

            if (settings.Bootstraps && allKnowNone)
            {
                return CreateCluster(incarnation);
            }

            if (outage.NoteFailure() || reason != loggedReason)
            {
                parts.Events.JoinWaits(outage.IsPersistent ? LogLevel.Warning : LogLevel.Information, reason);
                loggedReason = reason;
            }

            await Task.Delay(Limits.JoinPause, parts.Time, token);
        }
    }

    private async Task<(NodeIdentity? Joined, bool AllKnowNone, string Reason)> TrySeedsAsync(
        Guid incarnation, CancellationToken token)
    {
        bool allKnowNone = true;
        string reason = "no other node belongs to a cluster yet. A new cluster needs one node with --bootstrap, or "
            + "with the file of its --bootstrap-file";
        foreach (string seed in settings.Seeds.Where(seed => seed != self.NodeAddress))
        {
            try
            {
                HelloResponse hello = await parts.Clients.To(seed).HelloAsync(token);
                if (hello.ClusterId.Length == 0)
                {
                    _seen = [.. _seen.Union([hello.Incarnation])];
                    if (hello.Bootstraps && GoesFirst(hello, ClusterClient.NameOf(incarnation)))
                    {
                        allKnowNone = false;
                        reason = $"{seed} is creating the cluster (nodes with --bootstrap can wait for each other "
                            + "forever unless they have the same --join)";
                    }

                    continue;
                }

                allKnowNone = false;
                if (await JoinAsync(seed, hello, incarnation, token) is { } identity)
                {
                    return (identity, false, "");
                }

                reason = $"the cluster at {seed} cannot accept a node at the moment; check that it has a quorum, and "
                    + $"that it can reach this node at {self.NodeAddress}. If most of its disks are lost, see "
                    + "docs/runbooks/lost-quorum.md";
            }
            catch (IOException e)
            {
                allKnowNone = false;
                reason = $"{seed} is unreachable: {e.Message}";
            }
        }

        return (null, allKnowNone, reason);
    }

    /// <summary>
    /// Decides which of two bootstrapping nodes creates the cluster, without comparing addresses. A seed that has not
    /// contacted this node would not wait for it, so it goes first. Two nodes that see each other agree on the order of
    /// their incarnations.
    /// </summary>
    private static bool GoesFirst(HelloResponse seed, ByteString own)
        => !seed.SeenIncarnations.Contains(own) || seed.Incarnation.Span.SequenceCompareTo(own.Span) < 0;

    private async Task<NodeIdentity?> JoinAsync(
        string seed, HelloResponse hello, Guid incarnation, CancellationToken token)
    {
        await new ProgramCheck(new Guid(hello.ClusterId.Span, bigEndian: true), parts.Clients)
            .RequireAsync([seed], token);
        NodeDefinition node = self.Clone();
        node.Incarnation = ClusterClient.NameOf(incarnation);
        if (HoldsLevel)
        {
            CatalogCopy? catalog = await parts.Clients.To(seed)
                .WatchCatalogAsync(new CatalogWatchRequest { ClusterId = hello.ClusterId }, token)
                .FirstOrDefaultAsync(static copy => copy.Nodes.Count > 0, token);
            if (catalog is null)
            {
                return null;
            }

            node.Level = FeatureLevels.OfCluster(catalog.Nodes);
        }

        JoinResponse response = await parts.Clients.To(seed).JoinAsync(
            new JoinRequest { Node = node, Region = parts.Region, Account = parts.Account }, token);
        if (response.Refusal.Length > 0)
        {
            throw new FolderRefusedException($"The cluster at {seed} rejected this node: {response.Refusal}");
        }

        if (response.Node is null)
        {
            return null;
        }

        return new NodeIdentity(
            new Guid(response.ClusterId.Span, bigEndian: true), response.Node.Id, incarnation,
            response.Catalog.Cluster.FoundingGroups());
    }
}

/// <summary>Dependencies of <see cref="ClusterEntry"/>.</summary>
public sealed record ClusterEntryParts(
    string Region, string Account, ClusterClients Clients, Random Random, TimeProvider Time, ILogger Events);
