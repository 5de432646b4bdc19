using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Control;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Storage.Disks;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Periodically compares this node's clock, disk and links with those of the other nodes. Transfers leadership away
/// while the clock offset is too large, this disk is nearly full and another is not, or a link has failed.
/// </summary>
internal sealed class FitnessMonitor(FitnessMonitorParts parts, CatalogView view, TimeProvider time, ILogger events)
    : BackgroundTask(parts.Failed)
{
    private readonly ByteString _cluster = ClusterClient.NameOf(parts.Identity.Cluster);
    private volatile ClockState _clock = ClockState.Right;
    private volatile (string Address, bool IsSilent)[] _peers = [];
    private volatile bool _isUnreached = true;
    private volatile bool _isNodeStopping;
    private volatile bool _hasRunAlone;
    private volatile int _postponedPolls;
    private long? _lastTransferAt;

    public ClockState Clock => _clock;

    public ClusterDisks Disks => parts.Disks;

    public DiskSpeed Speed { get; } = new(parts.Identity.Node, view, time);

    public NodeReach Reach { get; } = new(parts.Identity.Node, view, parts.HasFreshReplica, time);

    public SyncTime Sync => parts.Sync();

    /// <summary>False for the first polls, because every node starts without an agreement about the time.</summary>
    public bool PostponesDeletions => _postponedPolls >= Limits.FaultPollsMin;

    public bool IsNodeStopping => _isNodeStopping;

    public bool MayLead => IsFit && !_isNodeStopping && !AwaitsClocks;

    /// <summary>The other active nodes and whether each was unreachable, as of the last poll.</summary>
    public IReadOnlyList<(string Address, bool IsSilent)> Peers => _peers;

    /// <summary>
    /// True if another node has reported that it cannot reach this one, or the first poll has not finished.
    /// </summary>
    public bool IsUnreached => _isUnreached;

    /// <summary>Whether the clock has not been compared since the start, although other nodes have replicas. A node
    /// that has run alone has set its groups' time already.</summary>
    private bool AwaitsClocks => !parts.Clock.HasReading && !_hasRunAlone && SharesReplicas;

    private bool SharesReplicas => view.Current.NodesByReplica.Values.Any(node => node != parts.Identity.Node);

    private bool IsFit => !_clock.IsOff && !Disks.GivesWay && !Reach.DeclinesLeadership
        && view.Current.Nodes.GetValueOrDefault(parts.Identity.Node)?.DeclinesLeadership(time.GetUtcNow()) != true;

    /// <summary>
    /// Makes the node decline leadership from now on. Otherwise it would regain the leaderships that it has just
    /// transferred.
    /// </summary>
    public void NoteNodeStop() => _isNodeStopping = true;

    /// <summary>Whether this node must not lead these voters, because its disk is slow or its clock is unchecked.
    /// </summary>
    public bool MustStepDown(Membership members)
        => Speed.MustStepDown(members) || (members.Voters.Count > 1 && AwaitsClocks);

    /// <summary>Adds what other nodes compare themselves with.</summary>
    public HelloResponse Describe(HelloResponse hello)
    {
        hello.ClockUs = (long)(time.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalMicroseconds;
        hello.Reached.Add(Reach.Reached);
        if (Sync.Most is var slowest && slowest > TimeSpan.Zero)
        {
            hello.SyncUs = (long)slowest.TotalMicroseconds;
        }

        return hello;
    }

    /// <returns>Why a load balancer should prefer the other nodes; null if there is no reason.</returns>
    public string? FindFault()
        => Reach.IsIsolated ? "cannot reach a quorum of any partition group; check the other nodes and the network"
        : Speed.IsSlow && Sync.Least >= Limits.IsolationDelay ? "the disk hangs; check it, or replace the node"
        : null;

    protected override async Task ActAsync()
    {
        await PollAsync();

        // If no other node took a leadership, wait before retrying: each attempt briefly stops the group's writes.
        if (!IsFit && (_lastTransferAt is not { } at || time.GetElapsedTime(at) >= Limits.LeaderRest))
        {
            _lastTransferAt = time.GetTimestamp();
            await parts.HandOverAsync(Stopping);
        }
        else if (IsFit)
        {
            _lastTransferAt = null;
        }

        _hasRunAlone |= !SharesReplicas && parts.HasFreshReplica();
        bool isStarting = !parts.Clock.HasReading && !_hasRunAlone;
        await Task.Delay(isStarting ? Limits.MaintenancePause : Limits.FitnessLookPause, time, Stopping);
    }

    /// <summary>Polls the other nodes once. If one is unreachable, this takes as long as the request timeout.</summary>
    internal async Task PollAsync()
    {
        CatalogSnapshot catalog = view.Current;
        PeerPoll[] all = await Task.WhenAll(catalog.Nodes.Values.Where(node => node.Id != parts.Identity.Node
            && (node.State == NodeState.Active || catalog.NodesByReplica.Values.Contains(node.Id)))
            .Select(PollNodeAsync));
        PeerPoll[] polls = Array.FindAll(all, static poll => poll.Node.State == NodeState.Active);
        _peers = [.. polls.Select(static poll => (poll.Node.NodeAddress, poll.Hello is null))];
        HelloResponse[] hellos = [.. polls.Select(static poll => poll.Hello).OfType<HelloResponse>()];
        _isUnreached = hellos.Any(hello => hello.Unreached.Contains(parts.Identity.Node));
        CompareClocks([.. polls.Select(static poll => poll.Clock).OfType<ClockReading>()], polls.Length);
        AgreeOnTime(all); // a removed node votes until its replicas have moved
        CompareLinks(all);
        CompareSpeeds(all);
        CompareDisks([.. polls.Where(static poll => poll.Node.Storage)
            .Select(static poll => (poll.Node.Id, poll.Hello?.DiskNearlyFull))]);
        Disks.SetLowDisks(hellos.Where(static hello => hello.DiskLow).Select(static hello => hello.Node));
        ChoosePaused([.. hellos, new() { Node = parts.Identity.Node, DiskNearlyFull = Disks.Own.IsNearlyFull }]);
    }

    private void ChoosePaused(HelloResponse[] nodes)
    {
        bool wasPaused = Disks.PausedReplicas.Count > 0;
        HashSet<ulong> critical = [.. nodes.Where(static one => one.DiskCritical).Select(static one => one.Node)];
        Disks.ChoosePaused(critical, [.. nodes.Where(static one => !one.DiskNearlyFull).Select(one => one.Node)]);
        if (Disks.PausedReplicas.Count > 0 && !wasPaused)
        {
            events.ReplicasPaused(critical.Min());
        }
    }

    private void CompareClocks(ClockReading[] readings, int others)
    {
        ClockState before = _clock;
        _clock = before.Next(readings, others, parts.Clock.OffsetMax);
        if (_clock.IsOff && !before.IsOff)
        {
            events.ClockOff(_clock.Ahead.TotalSeconds, parts.Clock.OffsetMax.TotalSeconds);
        }
        else if (before.IsOff && !_clock.IsOff)
        {
            events.ClockRight();
        }
    }

    private void AgreeOnTime(PeerPoll[] polls)
    {
        ClockQuorum.Compare(parts.Clock, parts.Identity.Node, view.Current, polls);
        bool postponedBefore = PostponesDeletions;
        _postponedPolls = parts.PostponesDeletions() && !AwaitsClocks ? _postponedPolls + 1 : 0;
        if (PostponesDeletions && !postponedBefore)
        {
            events.DeletionsPostponed();
        }
        else if (postponedBefore && !PostponesDeletions)
        {
            events.DeletionsResumed();
        }
    }

    private void CompareLinks(PeerPoll[] polls)
    {
        IReadOnlyList<ulong> before = Reach.FailedLinks;
        Reach.Hear(polls);
        foreach (ulong node in Reach.FailedLinks.Except(before))
        {
            events.LinkFailed(node, Reach.RelayFor(node));
        }
    }

    private void CompareSpeeds(PeerPoll[] polls)
    {
        (bool wasSlow, SyncTime sync) = (Speed.IsSlow, Sync);
        Speed.Hear(sync, polls);
        if (Speed.IsSlow && !wasSlow)
        {
            events.DiskSlow(sync.Least.TotalSeconds);
        }
        else if (wasSlow && !Speed.IsSlow)
        {
            events.DiskRecovered();
        }
    }

    private void CompareDisks((ulong Node, bool? IsNearlyFull)[] others)
    {
        bool declinedBefore = Disks.GivesWay;
        Disks.Hear(others);
        if (Disks.GivesWay && !declinedBefore)
        {
            events.DiskGivesWay();
        }
        else if (declinedBefore && !Disks.GivesWay)
        {
            events.DiskMayLead();
        }
    }

    private async Task<PeerPoll> PollNodeAsync(NodeDefinition node)
    {
        DateTimeOffset sentAt = time.GetUtcNow();
        long begin = time.GetTimestamp();
        try
        {
            HelloResponse hello = await parts.Peer(parts.Locate(node)).HelloAsync(Stopping);
            if (hello.ClusterId != _cluster || hello.Node != node.Id)
            {
                return new PeerPoll(node);
            }

            parts.Heard(node.Id);
            return new PeerPoll(node, hello, hello.ClockUs == 0 ? null : ClockReading.Of(
                sentAt, DateTimeOffset.UnixEpoch.AddMicroseconds(hello.ClockUs), time.GetElapsedTime(begin)));
        }
        catch (IOException)
        {
            return new PeerPoll(node);
        }
    }
}

/// <summary>Dependencies of <see cref="FitnessMonitor"/>.</summary>
/// <param name="Clock">Receives the result of each comparison of the clocks.</param>
/// <param name="HandOverAsync">Transfers this node's leaderships to other nodes that accept them.</param>
/// <param name="Failed">Called if the monitor ends with an exception.</param>
internal sealed record FitnessMonitorParts(
    NodeIdentity Identity, Func<string, IClusterPeer> Peer, NodeClock Clock,
    Func<CancellationToken, Task> HandOverAsync, Action<Exception> Failed)
{
    public required ClusterDisks Disks { get; init; }

    /// <summary>How long this node's disk takes to sync; zero if that is not measured.</summary>
    public Func<SyncTime> Sync { get; init; } = static () => default;

    /// <inheritdoc cref="GroupClock.PostponesDeletions"/>
    public Func<bool> PostponesDeletions { get; init; } = static () => false;

    /// <summary>Whether a replica of this node leads, or is up to date with its leader.</summary>
    public Func<bool> HasFreshReplica { get; init; } = static () => false;

    /// <inheritdoc cref="NodeDirectory.Locate"/>
    public Func<NodeDefinition, string> Locate { get; init; } = static node => node.NodeAddress;

    /// <summary>Called with the id of each node that responds.</summary>
    public Action<ulong> Heard { get; init; } = static _ => { };
}
