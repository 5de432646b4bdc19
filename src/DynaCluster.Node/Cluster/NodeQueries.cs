using DynaCluster.Node.Control;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Cluster;

/// <summary>Sends queries to the nodes of a cluster, each on its node port.</summary>
internal sealed record NodeQueries(NodeIdentity Identity, CatalogSnapshot Catalog, ClusterClients Clients)
    : StatusQueries(Identity.Cluster, Catalog, Clients.To)
{
    public async Task<NodeHistory> ReadMetricsAsync(ulong node, CancellationToken token)
    {
        try
        {
            NodeHistory samples = await To(node).ReadMetricsAsync(Identity.Cluster, token);
            return samples.Node == node
                ? samples
                : new NodeHistory { Node = node, Silence = $"node {samples.Node} now responds at its address" };
        }
        catch (IOException e)
        {
            return new NodeHistory { Node = node, Silence = e.Message };
        }
    }

    public async Task<NodeEncryption> EncryptionAsync(NodeDefinition node, CancellationToken token)
    {
        string silence;
        try
        {
            NodeEncryption survey = await To(node.Id).EncryptionAsync(Identity.Cluster, token);
            if (survey.Node == node.Id)
            {
                return survey;
            }

            silence = $"node {survey.Node} now responds at its address";
        }
        catch (IOException e)
        {
            silence = e.Message;
        }

        return new NodeEncryption { Node = node.Id, Silence = silence, MasterKeys = { node.MasterKeys } };
    }

    public async Task<NodeInspection> InspectAsync(ulong node, NodeInspectionRequest request, CancellationToken token)
    {
        try
        {
            NodeInspection found = await To(node)
                .InspectAsync(new(request) { ClusterId = ClusterClient.NameOf(Identity.Cluster) }, token);
            return found.Node == node
                ? found
                : new NodeInspection { Node = node, Silence = $"node {found.Node} now responds at its address" };
        }
        catch (IOException e)
        {
            return new NodeInspection { Node = node, Silence = e.Message };
        }
    }

    public async Task<ReplicaDigest> DigestAsync(
        PlacedReplica replica, DigestRequest request, CancellationToken token)
    {
        ReplicaDigest digest = new() { Replica = replica.Replica, Node = replica.Node };
        try
        {
            DigestResponse response = await To(replica.Node).DigestAsync(request, token);
            digest.Refusal = response.Refusal;
            digest.AppliedIndex = response.AppliedIndex;
            digest.Digest = response.Digest;
            digest.Entries = response.Entries;
            digest.Late = response.Late;
            digest.RangeProblem = response.RangeProblem;
            digest.Damaged = response.Damaged;
        }
        catch (IOException e)
        {
            digest.Refusal = $"node {replica.Node} is unreachable: {e.Message}";
        }

        return digest;
    }

    /// <returns>False if the replica's node is unreachable.</returns>
    public async Task<bool> TryRecordAsync(
        uint group, ReplicaDigest replica, ReplicaDamage damage, CancellationToken token)
    {
        ComparisonVerdict verdict = new()
        {
            ClusterId = ClusterClient.NameOf(Identity.Cluster),
            Group = group,
            Replica = replica.Replica,
            Damage = damage,
        };
        try
        {
            await To(replica.Node).RecordVerdictAsync(verdict, token);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private ClusterClient To(ulong node) => Clients.To(Catalog.Nodes[node].NodeAddress);
}
