using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Collects digests from a group's replicas at the same applied index: a future index if the group is receiving writes,
/// otherwise the current one.
/// </summary>
internal sealed class GroupComparison(NodeQueries questions, GroupPlacement placement, TimeProvider time)
{
    private readonly PlacedReplica[] _replicas = [.. placement.Replicas.OrderBy(static replica => replica.Node)];

    public async Task<VerifyGroupResponse> CompareAsync(CancellationToken token)
    {
        VerifyGroupResponse response = new();
        long lead = Limits.DigestLead;
        for (int attempt = 0; attempt < Limits.DigestAttemptsMax; attempt++)
        {
            IReadOnlyDictionary<ulong, long> before = await ReadAppliedIndexesAsync(token);
            await Task.Delay(Limits.DigestLookPause, time, token);
            IReadOnlyDictionary<ulong, long> after = await ReadAppliedIndexesAsync(token);
            if (after.Count == 0)
            {
                return new VerifyGroupResponse { Refusal = "no replica of the group is reachable" };
            }

            response = await RequestDigestsAsync(IndexFor(before, after, lead), after, token);
            if (IsSettled(response.Replicas))
            {
                response.Index = CommonIndex(response.Replicas);
                return response;
            }

            // With few writes, the group does not reach a distant index in time. With many, it passes a near index
            // before all replicas have received the request.
            lead = response.Replicas.Any(static one => one.Late) ? Math.Max(1, lead / 4) : lead * 4;
        }

        return response;
    }

    /// <summary>Chooses the index at which all replicas compute their digests.</summary>
    /// <param name="before">The applied index of each replica a moment ago.</param>
    /// <param name="after">The applied index of each replica now.</param>
    internal static long IndexFor(
        IReadOnlyDictionary<ulong, long> before, IReadOnlyDictionary<ulong, long> after, long lead)
    {
        long highest = after.Values.Max();
        bool isReceivingWrites = before.Count > 0 && highest > before.Values.Max();
        return isReceivingWrites ? highest + lead : highest;
    }

    /// <summary>
    /// Whether a retry would change nothing: all replicas that can respond were read at the same index, or none can
    /// respond.
    /// </summary>
    internal static bool IsSettled(IReadOnlyList<ReplicaDigest> digests)
        => !digests.Any(static one => one.Late)
            && (CommonIndex(digests) != 0 || digests.All(static one => one.Refusal.Length > 0));

    /// <summary>
    /// The index at which all responding replicas were read; 0 if their indexes differ or none responded.
    /// </summary>
    internal static long CommonIndex(IReadOnlyList<ReplicaDigest> digests)
    {
        long[] indexes = [.. digests.Where(static one => one.Refusal.Length == 0)
            .Select(static one => one.AppliedIndex).Distinct()];
        return indexes is [var index] ? index : 0;
    }

    /// <summary>Returns the applied index of each open replica whose node responds, by replica id.</summary>
    private async Task<IReadOnlyDictionary<ulong, long>> ReadAppliedIndexesAsync(CancellationToken token)
    {
        (NodeStatus? Status, string)[] answers = await Task.WhenAll(
            _replicas.Select(replica => questions.StatusAsync(replica.Node, token)));
        return answers.SelectMany(static answer => answer.Status?.Replicas ?? [])
            .Where(replica => replica.Group == placement.Group && replica.Role != ReplicaRole.Closed)
            .ToDictionary(static replica => replica.Replica, static replica => replica.AppliedIndex);
    }

    private async Task<VerifyGroupResponse> RequestDigestsAsync(
        long index, IReadOnlyDictionary<ulong, long> open, CancellationToken token)
    {
        DigestRequest request = new()
        {
            ClusterId = ClusterClient.NameOf(questions.Identity.Cluster),
            Group = placement.Group,
            Index = index,
            WaitMs = (long)Limits.DigestWaitDuration.TotalMilliseconds,
        };
        VerifyGroupResponse response = new();
        response.Replicas.Add(await Task.WhenAll(_replicas.Select(replica => open.ContainsKey(replica.Replica)
            ? questions.DigestAsync(replica, request, token)
            : Task.FromResult(new ReplicaDigest
            {
                Replica = replica.Replica,
                Node = replica.Node,
                Refusal = "its node is unreachable or has not opened the replica yet",
            }))));
        return response;
    }
}
