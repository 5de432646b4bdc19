using DynaCluster.Node.Control;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Runs;

/// <summary>Decides from one round of meetings whether a node may run. It changes nothing.</summary>
/// <param name="meetings">The responses, which may include that of the process itself.</param>
internal sealed class AdmissionRules(MemberContext member, IReadOnlyList<Meeting> meetings)
{
    private const string Runbook = "See docs/runbooks/held-node.md.";

    private readonly StoredRuns _stored = member.Ledger.Current;
    private readonly NodeDefinition _self = member.Self;

    /// <summary>The latest run record of this node that a peer has and the node lacks; null if there is none. An
    /// operator's confirmation supersedes those of earlier eras (hazard X14).</summary>
    public RunHistory? Accusation => Others.SelectMany(meeting => meeting.Peer.Histories.Concat(meeting.Peer.Disputed))
        .Append(_stored.Accusation).OfType<RunHistory>()
        .Where(seen => IsMissed(seen) && seen.Era >= (_stored.Own?.Era ?? 0))
        .MaxBy(static seen => (seen.Era, seen.Runs[^1].Number, seen.Runs[^1].Count));

    /// <summary>The running nodes that have recorded something of this node that it lacks.</summary>
    public Meeting[] Accusers => [.. Running.Where(meeting => meeting.Peer.Histories.Any(IsMissed))];

    /// <summary>The running nodes that disagree with this one about any node.</summary>
    public Meeting[] Opponents => [.. Running.Where(meeting => ConflictsWith(meeting).Any()).Union(Accusers)];

    /// <summary>The running nodes that follow a run record that an operator has confirmed over this node's.</summary>
    public Meeting[] Overrulers
        => [.. Running.Where(meeting => ConflictsWith(meeting).Any(static one => one.Theirs.Era > one.Mine.Era))];

    /// <summary>Whether this node has not run since its rollback, so that its data is only an older copy. Once a
    /// loss has been accepted, the other nodes may be older still.</summary>
    public bool IsMerelyOld => Accusation is { } seen && (_stored.Own is not { } own || seen.Reaches(own))
        && Others.SelectMany(static meeting => meeting.Peer.Histories).All(static record => record.Era == 0);

    private IEnumerable<Meeting> Others => meetings.Where(meeting => meeting.Peer.Incarnation != _self.Incarnation)
        .DistinctBy(static meeting => meeting.Peer.Incarnation);

    private IEnumerable<Meeting> Running => Others.Where(static meeting => meeting.Peer.IsAdmitted);

    /// <summary>Whether these nodes have an up-to-date majority of the catalog and of every group that this node has.
    /// A group's only replica is therefore never given up.</summary>
    public static bool CanDoWithoutThisNode(IEnumerable<Meeting> nodes)
    {
        GroupCoverage[] reports = [.. nodes.Select(static meeting => meeting.Peer.Coverage).OfType<GroupCoverage>()];
        ILookup<uint, ReplicaState> fresh =
            reports.SelectMany(static one => one.FreshVoters).ToLookup(one => one.Group);
        return reports.MaxBy(static report => report.CatalogRevision) is { } newest && newest.NeededGroups.All(
            group => fresh[group].Any() && fresh[group].All(
                one => 2 * fresh[group].Count(other => one.Voters.Contains(other.Replica)) > one.Voters.Count));
    }

    /// <summary>The first rule that holds a starting node.</summary>
    /// <param name="original">Where another process of this node responds; null if none does.</param>
    /// <param name="wasClone">Such a process has responded earlier.</param>
    /// <param name="isMoveConfirmed">An operator has promised that no other process of this node will run.</param>
    public Doubt? JudgeStart(string? original, bool wasClone, bool isMoveConfirmed)
    {
        if (original is not null)
        {
            return new Doubt(
                DoubtKind.Clone,
                $"This data directory is a copy of node {_self.Id}, which still responds at {original}. Two copies of "
                + "a node must never run, so stop this one. For a test cluster, see docs/how-to/staging-copy.md.");
        }

        if (member.Site.Length > 0 && _stored.Site.Length > 0 && member.Site != _stored.Site)
        {
            return new Doubt(
                DoubtKind.Site,
                $"Node {_self.Id} last ran with --site {_stored.Site}, and now has --site {member.Site}. If it has "
                + $"moved and the original stays off, run `dyna node confirm` on it. {Runbook}");
        }

        return !isMoveConfirmed && FindMove(wasClone) is { } reason
            ? new Doubt(
                DoubtKind.Moved,
                $"Node {_self.Id} may be a copy, because {reason}. If the original stays off for good, run `dyna node "
                + $"confirm` on this node. {Runbook}")
            : JudgeStoredRuns();
    }

    /// <summary>The first rule that applies to a running node.</summary>
    public Doubt? JudgeRun()
    {
        if (JudgeStoredRuns() is { } hold)
        {
            return hold;
        }

        return Opponents is [var first, ..] opponents
            ? new Doubt(
                DoubtKind.Conflict,
                $"Node {_self.Id} exchanges no data with {Name(opponents)}, because they know different histories of "
                + $"node {ConflictsWith(first).Select(static one => one.Mine.Node).FirstOrDefault(_self.Id)}, which "
                + $"was rolled back or copied. One side may lack acknowledged writes. {Runbook}")
            : null;
    }

    /// <returns>A group that could never get a majority without the accusers; null if there is none.</returns>
    public uint? FindGroupOfAccusers()
    {
        HashSet<ulong> accusers = [.. Accusers.Select(static meeting => meeting.Peer.Node)];
        return member.Catalog.Current.Placements.Values.OrderBy(static placement => placement.Group).FirstOrDefault(
            placement => placement.Replicas.Select(static replica => replica.Node).Distinct().ToArray() is var nodes
                && 2 * nodes.Count(accusers.Contains) >= nodes.Length)?.Group;
    }

    private static string Name(Meeting[] nodes) => (nodes.Length == 1 ? "node " : "the nodes ")
        + string.Join(", ", nodes.Select(static meeting => meeting.Peer.Node).Order());

    private Doubt? JudgeStoredRuns()
    {
        if (_stored.Retirement is { } retirement)
        {
            return new Doubt(
                DoubtKind.Retired,
                $"Node {_self.Id} belongs to a cluster that was retired when its tables were restored into the cluster "
                + $"{retirement.Successor}. Stop it. To run it nevertheless, run `dyna node confirm` on it. {Runbook}");
        }

        if (_stored.FormerPeer is { IsDismissed: false } peer)
        {
            return new Doubt(
                DoubtKind.LostDisk,
                $"This node has created a new cluster, but its address {_self.NodeAddress} belongs to a node of the "
                + $"cluster at {peer.Address}. If it has lost its disk, stop it, move its data directory aside, and "
                + $"start it with --join {peer.Address} and its --zone. To keep the new cluster instead, run "
                + $"`dyna node confirm` on this node. {Runbook}");
        }

        return Accusation is null ? null : new Doubt(
            DoubtKind.RolledBack,
            $"Node {_self.Id} was rolled back: another node has seen a later state of its data directory. It is "
            + "rebuilt as soon as the nodes that were not rolled back have a quorum, so start them. If they cannot "
            + $"have one, salvage the cluster, or run `dyna node confirm --accept-loss` on this node. {Runbook}");
    }

    /// <returns>Why the node may be a copy of one that is only unreachable; null if there is no reason.</returns>
    private string? FindMove(bool wasClone)
    {
        if (wasClone)
        {
            return "another process of it has responded since this one started";
        }

        if (Accusation is { } seen)
        {
            return seen.Address == _self.NodeAddress
                && meetings.Any(meeting => meeting.Address == seen.Address && meeting.Peer.Run == member.Ledger.Run)
                ? null
                : $"it is older than the node that last ran at {seen.Address}, and does not respond there itself";
        }

        return _stored.Own is { } own && own.Address != _self.NodeAddress
            && member.Members.Any(static node => node.Storage) && !Others.Any(meeting => Vouches(meeting, own))
            ? $"its address has changed from {own.Address} to {_self.NodeAddress}, and no node at an unchanged "
                + "address knows its latest state"
            : null;
    }

    /// <summary>A peer that is cut off from the cluster may not know that the original has gone on running. One
    /// that has missed at most the last meeting was not cut off.</summary>
    private bool Vouches(Meeting meeting, RunHistory own)
    {
        Greeting peer = meeting.Peer;
        string? known = _stored.Others.Find(peer.Incarnation)?.Address
            ?? member.Members.FirstOrDefault(node => node.Incarnation == peer.Incarnation)?.NodeAddress;
        bool isClose = peer.Histories.Find(_self.Incarnation)?.Runs is [.., var seen] && own.Runs is [.., var last]
            && seen.Id == last.Id && last.Ticks() <= seen.Ticks() + (ulong)member.TicksPerMeeting + 1;
        return known == peer.Address
            && (peer.Coverage is { FreshVoters.Count: > 0 } || !member.Ledger.WasInterrupted || isClose);
    }

    private bool IsMissed(RunHistory seen) => seen.Incarnation == _self.Incarnation && !_stored.Own.Reaches(seen);

    private IEnumerable<(RunHistory Mine, RunHistory Theirs)> ConflictsWith(Meeting meeting)
        => RunRecords.Conflicts(_stored.Others, meeting.Peer.Histories);
}
