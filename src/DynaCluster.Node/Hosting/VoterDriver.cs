using System.Collections.Concurrent;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Telemetry;
using DynaCluster.Telemetry;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// Changes the membership of each group that this node leads to the desired voters. Each step depends only on the
/// current state, so the next leader continues after a crash or a leader change.
/// </summary>
internal sealed class VoterDriver(ReplicaTable replicas, VoterPlan plan, NodeParts parts, ILogger events)
    : BackgroundTask(parts.Failed)
{
    /// <summary>The interval between checks of whether the set of voters should change.</summary>
    internal static readonly TimeSpan VoterPause = TimeSpan.FromMilliseconds(200);

    /// <summary>A change of voters that takes longer times out and is evaluated again.</summary>
    private static readonly TimeSpan s_voterChangeDuration = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<uint, long> _blockedSince = [];

    protected override async Task ActAsync()
    {
        await Task.WhenAll(replicas.All.Where(static replica => replica.IsServing).Select(DriveAsync));
        await parts.Time.PauseAsync(VoterPause, Stopping);
    }

    /// <summary>
    /// Takes the steps without a pause, because a group has an even number of voters between two additions.
    /// </summary>
    private async Task DriveAsync(GroupReplica replica)
    {
        while (plan.FindWanted(replica.Group, replica.Log.Members.Voters) is { } wanted
            && await NextStepAsync(replica, wanted) is var step
            && step.Action is not (MembershipAction.None or MembershipAction.Wait))
        {
            MembershipRefusal? refusal = await ExecuteStepAsync(replica, step, wanted);
            if (refusal == MembershipRefusal.NotAppliedByAll
                && (step.Action == MembershipAction.AddVoter || replica.Log.Members.Voters.Except(wanted).Count() > 1))
            {
                refusal = await RemoveBlockingVoterAsync(replica, wanted);
            }
            else
            {
                _blockedSince.TryRemove(replica.Group, out _);
            }

            if (refusal != MembershipRefusal.None)
            {
                return;
            }
        }
    }

    /// <summary>
    /// Removes an unwanted voter that stays unreachable. Such a voter blocks other changes, because they wait until the
    /// remaining voters have applied the previous one (hazard 12). Removing it first costs nothing: the others had to
    /// form a quorum without it anyway, and the blocked change follows immediately. The removal makes the next change
    /// wait for a moment too, so the wait starts again, or a healthy voter would be removed as well. Two voters always
    /// stay.
    /// </summary>
    private async Task<MembershipRefusal?> RemoveBlockingVoterAsync(GroupReplica replica, IReadOnlySet<ulong> wanted)
    {
        long since = _blockedSince.GetOrAdd(replica.Group, parts.Time.GetTimestamp());
        if (parts.Time.GetElapsedTime(since) < parts.Groups.Timing.Scale(Limits.VoterSilenceMax)
            || replica.Log.Members.Voters.Count <= 2)
        {
            return null;
        }

        foreach (ulong extra in replica.Log.Members.Voters.Except(wanted).Where(one => one != replica.Identity.Replica))
        {
            // Only the removal of the unreachable voter succeeds. Any other is rejected, because that voter would
            // remain.
            MembershipRefusal? refusal = await ExecuteStepAsync(
                replica, new MembershipStep(MembershipAction.RemoveVoter, extra), wanted);
            if (refusal == MembershipRefusal.None)
            {
                _blockedSince.TryRemove(replica.Group, out _);
                return refusal;
            }
        }

        return null;
    }

    private async Task<MembershipStep> NextStepAsync(GroupReplica replica, IReadOnlySet<ulong> wanted)
    {
        Membership members = replica.Log.Members;
        HashSet<ulong> ready = [];
        foreach (ulong learner in wanted.Except(members.Voters)
            .Where(learner => plan.IsCaughtUp(replica.Group, learner)))
        {
            if (await replica.Log.ReachesAsync(learner, Stopping))
            {
                ready.Add(learner);
            }
        }

        MembershipStep step = MembershipPlan.Next(members, wanted, ready, replica.Identity.Replica);

        if (step.Action != MembershipAction.RemoveVoter || wanted.Count % 2 == 1)
        {
            return step;
        }

        // A renewal leaves two or four voters for a while. If half of them are down, the removal would stop the group.
        int reachable = 0;
        foreach (ulong voter in wanted)
        {
            reachable += voter == replica.Identity.Replica || await replica.Log.ReachesAsync(voter, Stopping) ? 1 : 0;
        }

        return 2 * reachable > wanted.Count ? step : new MembershipStep(MembershipAction.Wait);
    }

    /// <returns><see cref="MembershipRefusal.None"/> if the step is done and the next may follow, otherwise the reason
    /// for its rejection. Null after a leadership transfer, or if the step failed without being rejected.</returns>
    private async Task<MembershipRefusal?> ExecuteStepAsync(
        GroupReplica replica, MembershipStep step, IReadOnlySet<ulong> wanted)
    {
        if (!events.Allows(
            step.Action != MembershipAction.RemoveVoter || !wanted.Contains(step.Replica),
            $"remove voter {step.Replica} of group {replica.Group}", "a wanted voter is never removed"))
        {
            return null;
        }

        using var timeout = new CancellationTokenSource(
            parts.Groups.Timing.Scale(s_voterChangeDuration), parts.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, Stopping);
        (IReplicatedLog? log, CancellationToken token) = (replica.Log, linked.Token);
        try
        {
            if (step.Action == MembershipAction.TransferLeadership)
            {
                // The voter that the plan names may decline leadership, so transfer it to any other voter.
                LogIfDone(replica, step, isDone: await replica.HandOverAsync(token));
                return null;
            }

            MembershipRefusal refusal = step.Action == MembershipAction.AddVoter
                ? await log.AddVoterAsync(step.Replica, token)
                : await log.RemoveVoterAsync(step.Replica, token);
            LogIfDone(replica, step, isDone: refusal == MembershipRefusal.None);
            return refusal;
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested || Stopping.IsCancellationRequested)
        {
            return null; // the change may still take effect; the next iteration rereads the membership
        }
        catch (ObjectDisposedException)
        {
            return null; // the replica was closed meanwhile
        }
    }

    private void LogIfDone(GroupReplica replica, MembershipStep step, bool isDone)
    {
        if (isDone)
        {
            events.VotersChanged(replica.Group, step.Action, step.Replica);
        }
    }
}
