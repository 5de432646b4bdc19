namespace DynaCluster.Tests.Node.Transactions;

/// <summary>Every order of events in a small form of the protocol, with all rules and without each of them.</summary>
public sealed class ProtocolModelTests
{
    private static readonly Dictionary<string, ModelCase> s_cases = new()
    {
        ["repeated"] = new(new ModelTransaction('a', Touch.Write, Touch.Write, Tries: 2))
        {
            HasWriter = true,
            LeadersOfX = 1,
            LeadersOfY = 1,
        },
        ["late"] = new(new ModelTransaction('a', Touch.Write, Touch.Write, Tries: 2))
        {
            LeadersOfX = 1,
            Forgets = true,
        },
        ["read"] = new(
            new ModelTransaction('a', Touch.Write, Touch.Write), new ModelTransaction('b', Touch.Check, Touch.Write))
        {
            HasReader = true,
            LeadersOfY = 1,
        },
        ["skewed"] = new(
            new ModelTransaction('a', Touch.Check, Touch.Write), new ModelTransaction('b', Touch.Write, Touch.Check))
        {
            HasWriter = true,
            LeadersOfY = 1,
        },
    };

    [Theory]
    [InlineData("repeated")]
    [InlineData("late")]
    [InlineData("read")]
    [InlineData("skewed")]
    public void With_all_rules_nothing_goes_wrong(string name)
    {
        IReadOnlyList<string>? wrong = new ProtocolModel(Rules.All, s_cases[name]).Explore(out int count);
        Assert.True(wrong is null, string.Join("\n", wrong ?? []));
        Assert.True(count > 1000, $"{count} states");
        TestContext.Current.SendDiagnosticMessage($"{name}: {count} states");
    }

    [Theory]
    [InlineData("repeated", Rules.KeepsVoid)]
    [InlineData("repeated", Rules.ComparesSince)]
    [InlineData("repeated", Rules.KnowsTokens)]
    [InlineData("repeated", Rules.LooksBeforeFailure)]
    [InlineData("repeated", Rules.AnswersLast)]
    [InlineData("late", Rules.ComparesSince)]
    [InlineData("late", Rules.KeepsOutcomes)]
    [InlineData("read", Rules.ReadsTwice)]
    [InlineData("read", Rules.HeedsLocks)]
    [InlineData("skewed", Rules.LocksChecks)]
    [InlineData("skewed", Rules.LoadsLocks)]
    public void Without_a_rule_something_does(string name, Rules rule)
        => Assert.NotNull(new ProtocolModel(Rules.All & ~rule, s_cases[name]).Explore(out _));
}
