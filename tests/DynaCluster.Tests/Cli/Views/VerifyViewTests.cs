using DynaCluster.Cli.Commands;
using DynaCluster.Cli.Views;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Cli.Views;

public sealed class VerifyViewTests
{
    [Fact]
    public void Equal_replicas_are_equal() => Assert.Equal(GroupOutcome.Equal, Outcome(9, Read(5), Read(5), Read(5)));

    [Fact]
    public void One_other_digest_differs() => Assert.Equal(GroupOutcome.Differs, Outcome(9, Read(5), Read(5), Read(6)));

    [Fact]
    public void A_silent_replica_leaves_the_verdict_partial()
        => Assert.Equal(GroupOutcome.Partial, Outcome(9, Read(5), Read(5), new ReplicaDigest { Refusal = "silent" }));

    [Fact]
    public void Replicas_that_did_not_meet_are_not_judged()
        => Assert.Equal(GroupOutcome.Unknown, Outcome(0, Read(5), Read(6)));

    [Theory]
    [InlineData(GroupOutcome.Equal, CliExitCodes.Done)]
    [InlineData(GroupOutcome.Differs, CliExitCodes.Failed)]
    [InlineData(GroupOutcome.Partial, CliExitCodes.Incomplete)]
    [InlineData(GroupOutcome.Unknown, CliExitCodes.Incomplete)]
    internal void Scripts_learn_the_verdict_from_the_exit_code(GroupOutcome outcome, int exitCode)
        => Assert.Equal(exitCode, VerifyCommand.ExitCodeOf([
            new GroupVerdict(1, GroupOutcome.Equal, 9, [], ""), new GroupVerdict(2, outcome, 9, [], "")]));

    private static GroupOutcome Outcome(long index, params ReplicaDigest[] replicas)
        => GroupVerdict.Of(1, new VerifyGroupResponse { Index = index, Replicas = { replicas } }).Outcome;

    private static ReplicaDigest Read(ulong digest) => new() { Digest = digest, AppliedIndex = 9, Entries = 3 };
}
