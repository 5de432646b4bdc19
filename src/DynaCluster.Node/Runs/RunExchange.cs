using DynaCluster.Model;
using DynaCluster.Node.Control;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Node.Runs;

/// <summary>
/// Compares run records with other processes, in both directions. Two processes exchange data only after a recent
/// meeting in which all their run records agreed, including those of third nodes (hazard X3). Thread-safe.
/// </summary>
internal sealed class RunExchange(MemberContext member, Func<IReadOnlyList<ReplicaStatus>> replicas)
{
    /// <summary>Running peers call within this time, but an application may create its tables sooner.</summary>
    private static readonly TimeSpan s_foundingTime = TimeSpan.FromSeconds(10);

    private readonly Lock _merging = new();
    private readonly string _cluster = member.Cluster.ToString("D");
    private readonly long _startedAt = member.Time.GetTimestamp();
    private volatile IReadOnlyList<Meeting> _meetings = [];
    private volatile string? _stranger;
    private volatile bool _isAdmitted;
    private long _earlierUptimeMs;

    /// <summary>This node's last run when the latest round of meetings began, and when the one before it did.</summary>
    private volatile NodeRun? _latestRound;
    private volatile NodeRun? _previousRound;

    /// <summary>False while the node is starting or held. It then compares run records, but accepts none.</summary>
    public bool IsAdmitted { get => _isAdmitted; set => _isAdmitted = value; }

    /// <summary>The responses of the last round. Only these count as evidence, because anyone can call, but a clone
    /// does not respond at the original's address (hazard X2).</summary>
    public IReadOnlyList<Meeting> Meetings => _meetings;

    /// <summary>The address of a caller that the catalog lacks, but that has seen a later state of this node here.
    /// </summary>
    public string? Stranger => _stranger;

    public TimeSpan Pause => member.TicksPerMeeting * Limits.RunCountPause;

    /// <summary>For how long some admitted process of the cluster has always been running.</summary>
    public TimeSpan ClusterUptime
        => member.Time.GetElapsedTime(_startedAt) + TimeSpan.FromMilliseconds(Volatile.Read(ref _earlierUptimeMs));

    private RunLedger Ledger => member.Ledger;

    /// <summary>Calls the addresses, and replaces <see cref="Meetings"/>.</summary>
    public async Task MeetAsync(IEnumerable<string> addresses, CancellationToken token)
    {
        (_previousRound, _latestRound) = (_latestRound, Ledger.Current.Own?.Runs.LastOrDefault());
        Meeting?[] meetings =
            await Task.WhenAll(addresses.Select(address => MeetAsync(address, mayRepeat: true, token)));
        _meetings = [.. meetings.OfType<Meeting>()];
    }

    public Greeting Respond(Greeting caller)
    {
        if (caller.ClusterId != _cluster)
        {
            NoteFormerPeer(caller);
            return new Greeting
            {
                ClusterId = _cluster,
                Retirement = member.Catalog.Current.Recovery.Retirements
                    .LastOrDefault(retirement => retirement.ClusterId == caller.ClusterId),
            };
        }

        bool isAccepted = Hear(caller);
        Greeting response = Greet();
        response.Retirement = Ledger.Current.Retirement;
        response.Coverage = isAccepted ? null : CoverageFor(caller.Node);
        response.Disputed.Add(
            from meeting in _meetings
            let record = meeting.Peer.Histories.Find(caller.Incarnation)
            where record is not null && response.Histories.Find(caller.Incarnation)?.ConflictsWith(record) == true
            select record);
        if (caller.Histories.Find(member.Self.Incarnation) is { } seen && seen.Address == member.Self.NodeAddress
            && !Ledger.Current.Own.Reaches(seen) && member.Members.All(node => node.Incarnation != caller.Incarnation))
        {
            _stranger = caller.Address;
        }

        return response;
    }

    /// <summary>A meeting expires, because either side may have followed another run record since.</summary>
    /// <returns>A token that ends the call; null if the process may not call.</returns>
    public CancellationToken? Accept(ulong run)
        => !IsAdmitted ? null
            : run == Ledger.Run ? CancellationToken.None
            : member.Met.Find(run, (2 * Pause) + Limits.MeetingDuration);

    /// <summary>A node that has lost its disk, and is started without --join, creates a new cluster. Its former peers
    /// keep calling its address. Anyone can call, so that never holds a cluster that is in use (hazard X20).</summary>
    private void NoteFormerPeer(Greeting caller)
    {
        CatalogSnapshot catalog = member.Catalog.Current;
        bool isFounding = !Ledger.HasRunBefore && member.Time.GetElapsedTime(_startedAt) < s_foundingTime;
        bool isEstablished = member.Self.Id != 1 || catalog.Nodes.Count > 1 || catalog.Regions.Count > 0
            || (!isFounding && (!IsAdmitted || catalog.Cluster.ClusterId.Length == 0 || catalog.Tables.Count > 0));
        if (!isEstablished && member.HasFixedAddress && Ledger.Current.FormerPeer?.ClusterId != caller.ClusterId
            && caller.Histories.Any(record => record.Address == member.Self.NodeAddress))
        {
            Ledger.Change(all => all.FormerPeer = new() { ClusterId = caller.ClusterId, Address = caller.Address });
        }
    }

    /// <summary>Whether a peer has recorded a recent state of this node. Run records travel together, so it then also
    /// has what this node had recorded by then. A node without a run record has nothing to record.</summary>
    private bool IsInformed(Greeting peer)
    {
        if (Ledger.Current.Own is not { Runs: [.., var own] })
        {
            return true;
        }

        return peer.Histories.Find(member.Self.Incarnation) is { Runs: [.., var recorded] } && recorded.Id == own.Id
            && (_previousRound is not { } recent || recent.Id != own.Id || recorded.Count >= recent.Count);
    }

    private Greeting Greet() => new()
    {
        ClusterId = _cluster,
        Node = member.Self.Id,
        Incarnation = member.Self.Incarnation,
        Run = Ledger.Run,
        ProgramLevel = FeatureLevels.Supported,
        Address = member.Self.NodeAddress,
        IsAdmitted = IsAdmitted,
        Histories = { Ledger.Records },
        ClusterUptimeMs = (long)ClusterUptime.TotalMilliseconds,
    };

    private async Task<Meeting?> MeetAsync(string address, bool mayRepeat, CancellationToken token)
    {
        Greeting peer;
        try
        {
            peer = await member.Environment.Peer(address).MeetAsync(Greet(), token);
        }
        catch (IOException)
        {
            return null;
        }

        if (peer.Retirement is { } retirement && retirement.ClusterId == _cluster)
        {
            Ledger.Retire(retirement);
        }

        if (peer.ClusterId != _cluster || member.FormerMembers.Any(node => node.Incarnation == peer.Incarnation))
        {
            return null;
        }

        // After a break, the first greeting was too old for the peer to accept this node's calls.
        (Meeting meeting, bool repeats) = (new(address, peer), mayRepeat && Accept(peer.Run) is null);
        return Hear(peer) && repeats ? await MeetAsync(address, mayRepeat: false, token) ?? meeting : meeting;
    }

    /// <returns>Whether the run records agree.</returns>
    private bool Hear(Greeting peer)
    {
        if (!IsAdmitted || !peer.IsAdmitted || peer.Incarnation == member.Self.Incarnation)
        {
            return false;
        }

        lock (_merging)
        {
            StoredRuns known = Ledger.Current;
            if (RunRecords.Conflicts(known.Others, peer.Histories).Any()
                || (peer.Histories.Find(member.Self.Incarnation) is { } seen && !known.Own.Reaches(seen)))
            {
                member.Met.Revoke(peer);
                return false;
            }

            // A greeting of the node's previous process may arrive late.
            if (known.Others.Find(peer.Incarnation) is { Runs: [.., var last] } recorded && last.Id != peer.Run
                && !peer.Histories.Find(peer.Incarnation).Reaches(recorded))
            {
                return false;
            }

            // An uninformed caller could use a rolled-back node's vote, then overwrite an informed peer (hazard X3).
            Merge(peer.Histories);
            if (member.Met.Note(peer, mayCall: IsInformed(peer)))
            {
                _earlierUptimeMs += Math.Max(0, peer.ClusterUptimeMs - (long)ClusterUptime.TotalMilliseconds);
                _ = Ledger.SaveAsync(); // a new run should be on disk before this node has followed it for long
            }

            return true;
        }
    }

    private void Merge(IEnumerable<RunHistory> records)
    {
        HashSet<ByteString> unwanted =
        [
            member.Self.Incarnation,
            .. member.FormerMembers.Where(static node => node.Storage || node.Replicator)
                .OrderByDescending(static node => node.Id).Skip(Limits.RemovedRunRecordsMax)
                .Select(static node => node.Incarnation),
        ];
        Ledger.Change(all =>
        {
            RunHistory[] merged = RunRecords.Merge(all.Others, records);
            all.Others.Clear();
            all.Others.Add(merged.Where(record => !unwanted.Contains(record.Incarnation)));
        });
    }

    private GroupCoverage CoverageFor(ulong caller) => new()
    {
        CatalogRevision = member.Catalog.Current.Revision,
        NeededGroups =
        {
            member.Catalog.Current.Placements.Values
                .Where(placement => placement.Replicas.Any(one => one.Node == caller))
                .Select(static placement => placement.Group).Union([0u]),
        },
        FreshVoters =
        {
            from replica in replicas()
            where IsAdmitted && replica is { IsVoter: true, IsFresh: true, Checks.Damage: ReplicaDamage.None }
            select new ReplicaState
            {
                Group = replica.Identity.Group,
                Replica = replica.Identity.Replica,
                Voters = { replica.Voters },
            },
        },
    };
}

/// <summary>The response of a process at an address.</summary>
internal sealed record Meeting(string Address, Greeting Peer);
