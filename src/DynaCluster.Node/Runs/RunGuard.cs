using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Log;
using DynaCluster.Model.Time;
using DynaCluster.Node.Control;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Telemetry;

namespace DynaCluster.Node.Runs;

/// <summary>
/// Admits a starting node, and keeps checking it against its peers. A node is held only before it opens its
/// replicas, so one that is found out later restarts. Thread-safe.
/// </summary>
internal sealed class RunGuard(MemberContext member, Func<IReadOnlyList<ReplicaStatus>> replicas)
    : BackgroundTask(member.Failed)
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly TaskCompletionSource _held = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RunCounter _counter = new(member);
    private HashSet<string> _called = [];
    private long _calledAt;
    private volatile Doubt? _doubt;
    private volatile bool _isEnding;
    private string? _original;
    private bool _wasClone;
    private bool _isMoveConfirmed;

    public RunExchange Exchange { get; } = new(member, replicas);

    public Doubt? Doubt => _doubt;

    /// <summary>Completes when the node is first held.</summary>
    public Task Held => _held.Task;

    private RunLedger Ledger => member.Ledger;

    private AdmissionRules Rules => new(member, Exchange.Meetings);

    /// <summary>Completes when the node may open its replicas. Its node port must be listening.</summary>
    public async Task AdmitAsync(CancellationToken token)
    {
        while (!await InTurnAsync(() => TryAdmitAsync(token)))
        {
            await Task.Delay(Limits.RunCountPause, member.Time, token);
        }

        member.Components.OnStop(async () => await Ledger.CloseAsync());
        member.Components.Start(_counter);

        // The peers learn of this run now, so that they accept its first connections.
        await Exchange.MeetAsync([.. Exchange.Meetings.Select(static meeting => meeting.Address)], token);
        member.Components.Start(this);
    }

    /// <summary>Accepts the present doubt, and only that one.</summary>
    public Task<ConfirmNodeResponse> ConfirmAsync(bool acceptsLoss, CancellationToken token) => InTurnAsync(async () =>
    {
        await CheckAsync(token);
        ConfirmNodeResponse response = new() { Node = member.Self.Id };
        if (_isEnding)
        {
            response.Refusal = $"Node {member.Self.Id} is restarting. Check it with `dyna status` in a moment.";
        }
        else if (_doubt is { } doubt && (response.Refusal = FindObjection(doubt, acceptsLoss)).Length == 0)
        {
            long violations = StepInvariants.Violations;
            if (Accept(doubt.Kind) is not { } outcome)
            {
                response.Refusal = StepInvariants.Violations > violations
                    ? $"Node {member.Self.Id} has stopped this step. See docs/runbooks/invariant-violated.md."
                    : $"Node {member.Self.Id} cannot write to its data directory. Check the disk.";
                return response;
            }

            response.Outcome = await Ledger.SaveAsync() || _isEnding
                ? outcome
                : $"{outcome} That could not be saved, so the next start may need it again. Check the disk.";
            member.Events.NodeConfirmed(response.Outcome);
            await JudgeAsync();
            response.Remaining = _isEnding ? "" : _doubt is { Holds: true } next ? next.Text : "";
        }

        return response;
    });

    protected override async Task ActAsync()
    {
        await member.Time.PauseAsync(member.Members.Any() ? Limits.MaintenancePause : Limits.RunCountPause, Stopping);
        if (member.Time.GetElapsedTime(_calledAt) >= Exchange.Pause || !_called.IsSupersetOf(FindAddresses()))
        {
            await InTurnAsync(() => CheckAsync(Stopping));
        }
    }

    private async Task<T> InTurnAsync<T>(Func<Task<T>> act)
    {
        await _turn.WaitAsync();
        try
        {
            return await act();
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<bool> TryAdmitAsync(CancellationToken token)
    {
        if (!await CheckAsync(token))
        {
            return false;
        }

        Ledger.Change(all => (all.IsRunning, all.Site) = (true, member.Site.Length > 0 ? member.Site : all.Site));
        await _counter.CountAsync();
        return Exchange.IsAdmitted = true;
    }

    /// <returns>Whether the node may run.</returns>
    private async Task<bool> CheckAsync(CancellationToken token)
    {
        if (!_isEnding)
        {
            (_called, _calledAt) = ([.. FindAddresses()], member.Time.GetTimestamp());
            Task<string?> probe = ProbeAsync(token);
            await Task.WhenAll(Exchange.MeetAsync(_called, token), probe);
            _original = await probe;
            _wasClone |= _original is not null;
            await JudgeAsync();
        }

        return !_isEnding && _doubt is not { Holds: true };
    }

    private async Task JudgeAsync()
    {
        if (Rules.Accusation is { } accusation && !accusation.Equals(Ledger.Current.Accusation))
        {
            Ledger.Change(all => all.Accusation = accusation);
        }

        AdmissionRules rules = Rules;
        Doubt? doubt = Exchange.IsAdmitted
            ? rules.JudgeRun()
            : rules.JudgeStart(_original, _wasClone, _isMoveConfirmed);
        Report(doubt);
        if (doubt is { Holds: true } && Ledger.HasUnsavedChanges)
        {
            await Ledger.SaveAsync(); // the node stays held even if its accuser goes away
        }

        if (doubt is { Holds: true } && Exchange.IsAdmitted)
        {
            End();
        }
        else if (doubt is { Kind: DoubtKind.RolledBack or DoubtKind.Conflict }
            && Array.Find([rules.Accusers, rules.Overrulers], AdmissionRules.CanDoWithoutThisNode) is { } others)
        {
            TryRebuild(others, rules.IsMerelyOld);
        }
        else if (member.Members.All(node => Exchange.Meetings.Any(meeting
            => meeting.Peer.Incarnation == node.Incarnation
            && meeting.Peer.Histories.Find(member.Self.Incarnation)?.Runs is [.., var last] && last.Id == Ledger.Run)))
        {
            Ledger.NoteRecorded();
        }
    }

    private void Report(Doubt? doubt)
    {
        if (doubt is { Holds: true })
        {
            _held.TrySetResult();
        }

        if (doubt is not null && doubt != _doubt)
        {
            member.Events.NodeDoubted(doubt.Kind.ToString(), doubt.Text);
        }

        _doubt = doubt;
    }

    private bool TryRebuild(Meeting[] others, bool deletes)
    {
        bool hasSource = others.Any(other => other.Peer.Incarnation != member.Self.Incarnation
            && other.Peer.Coverage?.FreshVoters.Any(static voter => voter.Group == 0) == true);
        if (!member.Events.Allows(hasSource, "rebuild this node", "another node has a current voter of the catalog")
            || !member.Events.Allows(!deletes || !Exchange.IsAdmitted, "wipe this node", "a serving node is not wiped"))
        {
            return false;
        }

        RebuildPlan plan = new()
        {
            Incarnation = member.Self.Incarnation,
            Seeds = { others.Select(static meeting => meeting.Address) },
            KeptAs = FormattableString.Invariant($"node-{member.Self.Id}-{Ledger.Run:x16}"),
            Deletes = deletes,
        };
        try
        {
            member.Environment.PlanRebuild(plan);
        }
        catch (IOException e)
        {
            member.Events.RebuildWaits(e.Message);
            return false;
        }

        member.Events.NodeRebuilds(member.Self.Id, deletes ? "deleted" : $"kept in set-aside/{plan.KeptAs}");
        End();
        return true;
    }

    private void End()
    {
        (_isEnding, Exchange.IsAdmitted) = (true, false);
        member.Environment.Restart();
    }

    /// <returns>Empty if the doubt may be accepted.</returns>
    private string FindObjection(Doubt doubt, bool acceptsLoss) => doubt.Kind switch
    {
        DoubtKind.Clone => doubt.Text,
        DoubtKind.RolledBack when Rules.FindGroupOfAccusers() is { } group
            => $"Node {member.Self.Id} was rolled back, and group {group} has no majority without the nodes that have "
                + "seen its later state. Start all nodes. If this one is then not rebuilt, salvage the cluster: see "
                + "docs/runbooks/lost-quorum.md.",
        DoubtKind.Conflict when !AdmissionRules.CanDoWithoutThisNode(Rules.Opponents)
            => $"{doubt.Text} This node cannot give way, because the other side has no quorum without it.",
        DoubtKind.RolledBack when !acceptsLoss
            => $"Node {member.Self.Id} was rolled back. Confirming it discards the writes that were acknowledged after "
                + "its copy was made. Add --accept-loss to do so, or keep them with a salvage: see "
                + "docs/runbooks/held-node.md.",
        DoubtKind.Conflict when !acceptsLoss
            => $"{doubt.Text} To discard this node's data and rebuild it from the other side, add --accept-loss.",
        _ => "",
    };

    /// <returns>What happens now; null if the disk or an invariant prevents it.</returns>
    private string? Accept(DoubtKind kind)
    {
        const string Warning = "Transactions may be incomplete, and global secondary indexes must be recreated.";
        switch (kind)
        {
            case DoubtKind.Retired:
                Ledger.Change(static all => (all.LiftedAtMs, all.Retirement) = (all.Retirement.AtMs, null));
                return "It may run although its cluster was retired.";
            case DoubtKind.LostDisk:
                Ledger.Change(static all => all.FormerPeer.IsDismissed = true);
                return "It runs as a cluster of its own.";
            case DoubtKind.Site or DoubtKind.Moved:
                Ledger.Change(all => all.Site = member.Site.Length > 0 ? member.Site : all.Site);
                _isMoveConfirmed = true;
                return $"It runs at {member.Self.NodeAddress}. Never start the original again.";
            case DoubtKind.RolledBack when !member.Events.Allows(
                Ledger.Current.Accusation?.Era >= (Ledger.Current.Own?.Era ?? 0), "accept the loss", "eras only rise"):
                return null;
            case DoubtKind.RolledBack:
                Ledger.Change(BeginEra);
                _isMoveConfirmed = true;
                return "It continues from its older state. When the confirmed nodes have a quorum, the others set "
                    + $"their data aside and are rebuilt. {Warning}";
            default:
                return TryRebuild(Rules.Opponents, deletes: false)
                    ? $"It sets its data aside and is rebuilt. {Warning}"
                    : null;
        }
    }

    /// <summary>The node also forgets what it has recorded, or it would dispute others that were rolled back further.
    /// </summary>
    private void BeginEra(StoredRuns all)
    {
        all.Own ??= new RunHistory
        {
            Incarnation = member.Self.Incarnation,
            Node = member.Self.Id,
            Address = member.Self.NodeAddress,
        };
        (all.Own.Era, all.Accusation) = (all.Accusation.Era + 1, null);
        all.Others.Clear();
        all.TermFloor = Math.Max(all.TermFloor, TermEras.FirstTermAt(member.Time.GetUtcNow()));
    }

    /// <summary>The members' addresses by every source. The seeds help while a member may have moved.</summary>
    private IEnumerable<string> FindAddresses()
    {
        NodeDefinition[] members = [.. member.Members];
        bool knowsAll = members.Length > 0 && Array.TrueForAll(
            members, node => Exchange.Meetings.Any(meeting => meeting.Peer.Incarnation == node.Incarnation));
        IEnumerable<string> others = members.SelectMany(node => (string[])[node.NodeAddress, member.Met.Locate(node)])
            .Concat(Ledger.Current.Others.ExceptBy(
                    member.FormerMembers.Select(static node => node.Incarnation), static record => record.Incarnation)
                .Select(static record => record.Address))
            .Concat(knowsAll && Exchange.IsAdmitted ? [] : member.Seeds)
            .Append(Exchange.Stranger).OfType<string>().Except([member.Self.NodeAddress]);
        return Exchange.IsAdmitted ? others : others.Union(FindOwnAddresses());
    }

    /// <summary>Where the original of a starting node would respond. A cluster's only node has none to disturb.
    /// </summary>
    private IEnumerable<string> FindOwnAddresses()
    {
        StoredRuns stored = Ledger.Current;
        string?[] addresses =
        [
            member.Catalog.Current.Nodes.GetValueOrDefault(member.Self.Id)?.NodeAddress, stored.Own?.Address,
            stored.Accusation?.Address, member.Self.NodeAddress,
        ];
        return member.Members.Any() || Exchange.Stranger is not null ? addresses.OfType<string>().Distinct() : [];
    }

    /// <summary>It uses Hello, to which a held node responds too.</summary>
    /// <returns>The address at which another process of this node responds; null if there is none.</returns>
    private async Task<string?> ProbeAsync(CancellationToken token)
    {
        string?[] found = await Task.WhenAll((Exchange.IsAdmitted ? [] : FindOwnAddresses()).Select(async address =>
        {
            try
            {
                HelloResponse hello = await member.Environment.Peer(address).IdentifyAsync(token);
                return hello.Incarnation == member.Self.Incarnation && hello.Run != Ledger.Run ? address : null;
            }
            catch (IOException)
            {
                return null;
            }
        }));
        return found.OfType<string>().FirstOrDefault();
    }
}
