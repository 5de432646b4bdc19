using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Control;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Storage.Disks;
using Google.Protobuf;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Decides whether this node may lead, by comparing its clock, disk and links with those of the other nodes once a
/// second. While it is not fit, it transfers its leaderships. <see cref="ElectionRules"/> applies the decision in
/// each group.
/// </summary>
/// <param name="handOverAsync">Transfers this node's leaderships to other nodes that accept them.</param>
internal sealed class FitnessMonitor(MemberContext member, Func<CancellationToken, Task> handOverAsync)
    : BackgroundTask(member.Failed), ILeaderFitness
{
    private static readonly TimeSpan s_allSlowPause = TimeSpan.FromMinutes(5);

    private readonly ByteString _cluster = ClusterClient.NameOf(member.Cluster);
    private volatile ClockState _clock = ClockState.Right;
    private volatile (string Address, bool IsSilent)[] _peers = [];
    private volatile bool _isUnreached = true;
    private volatile bool _isNodeStopping;
    private volatile bool _hasRunAlone;
    private volatile int _postponedPolls;
    private long? _lastTransferAt;
    private long? _allSlowAt;

    public ClockState Clock => _clock;

    public ClusterDisks Disks { get; } = new(member.Self.Id, member.Environment.Space, member.Catalog, member.Time);

    public DiskSpeed Speed { get; } = new(member.Self.Id, member.Catalog, member.Time);

    public NodeReach Reach { get; } = new(member.Self.Id, member.Replicas, member.Time);

    public LastHeard Heard { get; } = new(member.Time);

    public SyncTime Sync => member.Environment.Probe.Current;

    /// <summary>False for the first polls, because every node starts without an agreement about the time.</summary>
    public bool PostponesDeletions => _postponedPolls >= Limits.FaultPollsMin;

    public bool IsNodeStopping => _isNodeStopping;

    /// <summary>A preference: a node that declines still stands for election if no other voter wins.</summary>
    public bool MayLead => IsFit && !_isNodeStopping && !AwaitsClocks;

    /// <summary>The other active nodes and whether each was unreachable, as of the last poll.</summary>
    public IReadOnlyList<(string Address, bool IsSilent)> Peers => _peers;

    /// <summary>
    /// True if another node has reported that it cannot reach this one, or the first poll has not finished.
    /// </summary>
    public bool IsUnreached => _isUnreached;

    /// <summary>Whether the clock has not been compared since the start, although other nodes have replicas. A node
    /// that has run alone has set its groups' time already.</summary>
    private bool AwaitsClocks => !member.Clock.HasReading && !_hasRunAlone && SharesReplicas;

    private bool SharesReplicas => Catalog.NodesByReplica.Values.Any(node => node != Self);

    /// <summary>False if the clock is off, the disk is nearly full while another is not, a link has failed, or the node
    /// is being drained or has just returned. A slow disk is judged for each group, in <see cref="MustStepDown"/>.
    /// </summary>
    private bool IsFit => !_clock.IsOff && !Disks.GivesWay && !Reach.DeclinesLeadership
        && Catalog.Nodes.GetValueOrDefault(Self)?.DeclinesLeadership(Time.GetUtcNow()) != true;

    private ulong Self => member.Self.Id;

    private CatalogSnapshot Catalog => member.Catalog.Current;

    private TimeProvider Time => member.Time;

    /// <summary>
    /// Makes the node decline leadership from now on. Otherwise it would regain the leaderships that it has just
    /// transferred.
    /// </summary>
    public void NoteNodeStop() => _isNodeStopping = true;

    /// <summary>Whether this node must not lead these voters, because its disk is slow or its clock is unchecked.
    /// </summary>
    public bool MustStepDown(Membership members)
        => Speed.MustStepDown(members) || (members.Voters.Count > 1 && AwaitsClocks);

    public bool PausesFollower(ulong replica) => Disks.PausedReplicas.Contains(replica);

    /// <summary>The response to another node's poll.</summary>
    public HelloResponse Describe()
    {
        HelloResponse hello = new()
        {
            ClusterId = _cluster,
            Node = Self,
            Incarnation = member.Self.Incarnation,
            Run = member.Ledger.Run,
            DiskNearlyFull = Disks.Own.IsNearlyFull,
            DiskLow = Disks.Own.IsLow,
            DiskCritical = Disks.Own.IsCritical,
            Unreached = { member.Environment.LostLinks },
            ClockUs = (long)(Time.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalMicroseconds,
            Reached = { Reach.Reached },
        };
        if (Sync.Most is var slowest && slowest > TimeSpan.Zero)
        {
            hello.SyncUs = (long)slowest.TotalMicroseconds;
        }

        NodeDefinition[] holders = [.. CatalogFollower.HoldersOf(member.Catalog.Current)];
        if (!Array.Exists(holders, node => node.Id == Self))
        {
            hello.CatalogAddresses.Add(holders.Select(member.Met.Locate));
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
        if (!IsFit && (_lastTransferAt is not { } at || Time.GetElapsedTime(at) >= Limits.LeaderRest))
        {
            _lastTransferAt = Time.GetTimestamp();
            await handOverAsync(Stopping);
        }
        else if (IsFit)
        {
            _lastTransferAt = null;
        }

        _hasRunAlone |= !SharesReplicas && member.Replicas.HasFreshReplica;
        bool isStarting = !member.Clock.HasReading && !_hasRunAlone;
        await Time.PauseAsync(isStarting ? Limits.MaintenancePause : Limits.FitnessLookPause, Stopping);
    }

    /// <summary>Polls the other nodes once. If one is unreachable, this takes as long as the request timeout.</summary>
    internal async Task PollAsync()
    {
        CatalogSnapshot catalog = Catalog;
        (DateTimeOffset begunAt, long begun) = (Time.GetUtcNow(), Time.GetTimestamp());
        PeerPoll[] all = await Task.WhenAll(catalog.Nodes.Values.Where(node => node.Id != Self
            && (node.State == NodeState.Active || catalog.NodesByReplica.Values.Contains(node.Id)))
            .Select(PollNodeAsync));
        PeerPoll[] polls = Array.FindAll(all, static poll => poll.Node.State == NodeState.Active);
        _peers = [.. polls.Select(static poll => (poll.Node.NodeAddress, poll.Hello is null))];
        HelloResponse[] hellos = [.. polls.Select(static poll => poll.Hello).OfType<HelloResponse>()];
        _isUnreached = hellos.Any(hello => hello.Unreached.Contains(Self));
        CompareClocks([.. polls.Select(static poll => poll.Clock).OfType<ClockReading>()], polls.Length);

        // The offsets are those from before a jump of the wall clock, and would give a wrong time after it.
        if ((Time.GetUtcNow() - begunAt - Time.GetElapsedTime(begun)).Duration() <= member.Clock.OffsetMax)
        {
            ClockQuorum.Compare(member.Clock, Self, Catalog, all); // a removed node votes until its replicas have moved
        }

        NotePostponedDeletions();
        CompareLinks(all);
        CompareSpeeds(all);
        CompareDisks([.. polls.Where(static poll => poll.Node.Storage)
            .Select(static poll => (poll.Node.Id, poll.Hello?.DiskNearlyFull))]);
        Disks.SetLowDisks(hellos.Where(static hello => hello.DiskLow).Select(static hello => hello.Node));
        ChoosePaused([.. hellos, new() { Node = Self, DiskNearlyFull = Disks.Own.IsNearlyFull }]);
    }

    private void ChoosePaused(HelloResponse[] nodes)
    {
        bool wasPaused = Disks.PausedReplicas.Count > 0;
        HashSet<ulong> critical = [.. nodes.Where(static one => one.DiskCritical).Select(static one => one.Node)];
        Disks.ChoosePaused(critical, [.. nodes.Where(static one => !one.DiskNearlyFull).Select(one => one.Node)]);
        if (Disks.PausedReplicas.Count > 0 && !wasPaused)
        {
            member.Events.ReplicasPaused(critical.Min());
        }
    }

    private void CompareClocks(ClockReading[] readings, int others)
    {
        ClockState before = _clock;
        _clock = before.Next(readings, others, member.Clock.OffsetMax);
        if (_clock.IsOff && !before.IsOff)
        {
            member.Events.ClockOff(_clock.Ahead.TotalSeconds, member.Clock.OffsetMax.TotalSeconds);
        }
        else if (before.IsOff && !_clock.IsOff)
        {
            member.Events.ClockRight();
        }
    }

    private void NotePostponedDeletions()
    {
        bool postponedBefore = PostponesDeletions;
        bool postpones = member.Clock.PostponesDeletions(member.Replicas.AreAlone);
        _postponedPolls = postpones && !AwaitsClocks ? _postponedPolls + 1 : 0;
        if (PostponesDeletions && !postponedBefore)
        {
            member.Events.DeletionsPostponed();
        }
        else if (postponedBefore && !PostponesDeletions)
        {
            member.Events.DeletionsResumed();
        }
    }

    private void CompareLinks(PeerPoll[] polls)
    {
        IReadOnlyList<ulong> before = Reach.FailedLinks;
        Reach.Hear(polls);
        foreach (ulong node in Reach.FailedLinks.Except(before))
        {
            member.Events.LinkFailed(node, Reach.RelayFor(node));
        }
    }

    private void CompareSpeeds(PeerPoll[] polls)
    {
        (bool wasSlow, SyncTime sync) = (Speed.IsSlow, Sync);
        Speed.Hear(sync, polls);
        if (Speed.AreAllSlow && (_allSlowAt is not { } at || Time.GetElapsedTime(at) >= s_allSlowPause))
        {
            _allSlowAt = Time.GetTimestamp();
            member.Events.AllDisksSlow(sync.Least.TotalSeconds);
        }

        if (Speed.IsSlow && !wasSlow)
        {
            member.Events.DiskSlow(sync.Least.TotalSeconds);
        }
        else if (wasSlow && !Speed.IsSlow)
        {
            member.Events.DiskRecovered();
        }
    }

    private void CompareDisks((ulong Node, bool? IsNearlyFull)[] others)
    {
        bool declinedBefore = Disks.GivesWay;
        Disks.Hear(others);
        if (Disks.GivesWay && !declinedBefore)
        {
            member.Events.DiskGivesWay();
        }
        else if (declinedBefore && !Disks.GivesWay)
        {
            member.Events.DiskMayLead();
        }
    }

    private async Task<PeerPoll> PollNodeAsync(NodeDefinition node)
    {
        DateTimeOffset sentAt = Time.GetUtcNow();
        long begin = Time.GetTimestamp();
        try
        {
            HelloResponse hello = await member.Environment.Peer(member.Met.Locate(node)).HelloAsync(Stopping);
            if (hello.ClusterId != _cluster || hello.Node != node.Id)
            {
                return new PeerPoll(node);
            }

            Heard.Note(node.Id);
            return new PeerPoll(node, hello, ClockReading.Of(
                sentAt, DateTimeOffset.UnixEpoch.AddMicroseconds(hello.ClockUs), Time.GetElapsedTime(begin)));
        }
        catch (IOException)
        {
            return new PeerPoll(node);
        }
    }
}
