using DynaCluster.Protocol;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Collects digests from a group's replicas at the same applied index: a future index if the group is receiving writes,
/// otherwise the current one.
/// </summary>
internal sealed class GroupComparison(NodeQueries questions, GroupPlacement placement, TimeProvider time)
{
    /// <summary>The attempts to get the digests of a group's replicas at one common log index, how far beyond the
    /// highest applied index the first attempt aims, and how long a replica waits to reach that index.</summary>
    private const int DigestAttemptsMax = 6;
    private const int DigestLead = 64;
    private static readonly TimeSpan s_digestWaitDuration = TimeSpan.FromSeconds(2);

    /// <summary>The pause between the two samples that show whether a group is receiving writes.</summary>
    private static readonly TimeSpan s_digestLookPause = TimeSpan.FromMilliseconds(100);

    private readonly PlacedReplica[] _replicas = [.. placement.Replicas.OrderBy(static replica => replica.Node)];
    private Dictionary<ulong, ReplicaState> _states = [];

    /// <summary>Whether the replicas read slowly, so that requests are not delayed.</summary>
    public bool IsPaced { get; init; }

    /// <summary>Compares the replicas, twice if they differ, and has each one record its verdict.</summary>
    public async Task<VerifyGroupResponse> CompareAsync(CancellationToken token)
    {
        VerifyGroupResponse response = await CollectAsync(token);
        Dictionary<ulong, ReplicaDamage> verdicts = Judge(response);
        if (verdicts.Values.Any(static verdict => verdict != ReplicaDamage.None))
        {
            VerifyGroupResponse second = await CollectAsync(token);
            response = second.Index == 0 ? response : second;
            verdicts = verdicts.Intersect(Judge(second)).ToDictionary();
        }

        foreach (ReplicaDigest replica in response.Replicas.Where(one => verdicts.ContainsKey(one.Replica)))
        {
            ReplicaDamage verdict = verdicts[replica.Replica];
            replica.Damaged = await questions.TryRecordAsync(placement.Group, replica, verdict, token)
                && verdict == ReplicaDamage.Outvoted;
        }

        return response;
    }

    /// <summary>A majority of all replicas outvotes the others. Without one, a difference blames none of them.
    /// </summary>
    /// <returns>The verdicts by replica; none if too few replicas were read at the same index.</returns>
    internal static Dictionary<ulong, ReplicaDamage> Judge(VerifyGroupResponse response)
    {
        IGrouping<(ulong, ulong), ReplicaDigest>[] sides = [.. response.Replicas
            .Where(one => response.Index != 0 && one.Refusal.Length == 0)
            .GroupBy(static one => (one.Digest, one.Entries))];
        IGrouping<(ulong, ulong), ReplicaDigest>? majority =
            Array.Find(sides, side => 2 * side.Count() > response.Replicas.Count);
        return (
            from side in sides
            where majority is not null || sides.Length > 1
            from replica in side
            select KeyValuePair.Create(replica.Replica, majority is null ? ReplicaDamage.Disputed
                : side == majority ? ReplicaDamage.None
                : ReplicaDamage.Outvoted)).ToDictionary();
    }

    private async Task<VerifyGroupResponse> CollectAsync(CancellationToken token)
    {
        VerifyGroupResponse response = new();
        long lead = DigestLead;
        for (int attempt = 0; attempt < DigestAttemptsMax; attempt++)
        {
            IReadOnlyDictionary<ulong, long> before = await ReadAppliedIndexesAsync(token);
            await Task.Delay(s_digestLookPause, time, token);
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
        (NodeStatus? Status, string)[] answers = await Task.WhenAll(_replicas.Select(static replica => replica.Node)
            .Distinct().Select(node => questions.StatusAsync(node, token)));
        _states = answers.SelectMany(static answer => answer.Status?.Replicas ?? [])
            .Where(replica => replica.Group == placement.Group).ToDictionary(static replica => replica.Replica);
        return _states.Values.Where(static replica => replica.Role != ReplicaRole.Closed)
            .ToDictionary(static replica => replica.Replica, static replica => replica.AppliedIndex);
    }

    private ReplicaDigest Unread(PlacedReplica replica)
    {
        ReplicaState? state = _states.GetValueOrDefault(replica.Replica);
        bool isDamaged = state is { Damage: not ReplicaDamage.None };
        return new ReplicaDigest
        {
            Replica = replica.Replica,
            Node = replica.Node,
            Damaged = isDamaged,
            Refusal = isDamaged
                ? $"it is damaged: {state!.DamageReason}" // as checked above
                : "its node is unreachable or has not opened the replica yet",
        };
    }

    private async Task<VerifyGroupResponse> RequestDigestsAsync(
        long index, IReadOnlyDictionary<ulong, long> open, CancellationToken token)
    {
        DigestRequest request = new()
        {
            ClusterId = ClusterClient.NameOf(questions.Identity.Cluster),
            Group = placement.Group,
            Index = index,
            WaitMs = (long)s_digestWaitDuration.TotalMilliseconds,
            Paced = IsPaced,
        };
        VerifyGroupResponse response = new();
        response.Replicas.Add(await Task.WhenAll(_replicas.Select(replica => open.ContainsKey(replica.Replica)
            ? questions.DigestAsync(replica, request, token)
            : Task.FromResult(Unread(replica)))));
        return response;
    }
}
