namespace DynaCluster.Consensus;

/// <summary>
/// Plans the change from a group's current voters to the desired ones, one voter at a time. The next step depends only
/// on the current state, so the caller may crash between any two steps and resume. An even number of voters tolerates
/// no more failures than one voter fewer, so a step that leads to an even number is taken only if the next step can
/// follow immediately.
/// </summary>
public static class MembershipPlan
{
    /// <param name="current">The latest membership, which must be committed.</param>
    /// <param name="wanted">The desired voters. Must not be empty.</param>
    /// <param name="caughtUp">The learners that have almost caught up and that the leader can reach.</param>
    /// <param name="leader">The leader, which carries out the step.</param>
    public static MembershipStep Next(
        Membership current, IReadOnlySet<ulong> wanted, IReadOnlySet<ulong> caughtUp, ulong leader)
    {
        ulong[] missing = [.. wanted.Except(current.Voters).Order()];
        ulong[] extra = [.. current.Voters.Except(wanted).Order()];
        if (missing.Length > 0)
        {
            return NextAddition(current, missing, extra, caughtUp);
        }

        if (extra.Length == 0)
        {
            return new MembershipStep(MembershipAction.None);
        }

        ulong removed = extra.FirstOrDefault(voter => voter != leader);
        return removed != 0
            ? new MembershipStep(MembershipAction.RemoveVoter, removed)
            : new MembershipStep(MembershipAction.TransferLeadership, current.Voters.First(voter => voter != leader));
    }

    private static MembershipStep NextAddition(
        Membership current, ulong[] missing, ulong[] extra, IReadOnlySet<ulong> caughtUp)
    {
        ulong[] ready = [.. missing.Where(caughtUp.Contains)];
        bool becomesEven = current.Voters.Count % 2 == 1;
        bool canContinue = ready.Length > 1 || (ready.Length == missing.Length && extra.Length > 0);
        return ready.Length == 0 || (becomesEven && !canContinue)
            ? new MembershipStep(MembershipAction.Wait)
            : new MembershipStep(MembershipAction.AddVoter, ready[0]);
    }
}
