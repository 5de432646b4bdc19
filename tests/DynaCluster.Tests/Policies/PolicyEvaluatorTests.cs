using CsCheck;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using static DynaCluster.Tests.Policies.PolicyBed;

namespace DynaCluster.Tests.Policies;

public sealed class PolicyEvaluatorTests
{
    private static readonly Dictionary<string, string> s_ids = new()
    {
        [PolicyScenario.User] = "ann's id",
        [Iam + "user/bob"] = "bob's id",
        [PolicyScenario.Role] = "app's id",
        [PolicyScenario.Session] = "app's id",
        [PolicyScenario.Session + "2"] = "app's id",
    };

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void The_evaluator_agrees_with_the_model() => CompareWithModel(FuzzInputs.Count / 5);

    [Theory]
    [InlineData("a*", "a*", true)]
    [InlineData("a*", "ann", false)]
    [InlineData("*", "bob", false)]
    [InlineData("an?", "ann", false)]
    [InlineData("${aws:userid}", "id", false)]
    public void HazardS24_A_variable_is_inserted_as_literal_text(string name, string value, bool isAllowed)
    {
        ListedValues context = new(("aws:username", [name]), ("aws:userid", ["id"]), ("dynamodb:LeadingKeys", [value]));
        Verdict expected = isAllowed ? Verdict.Allow : Verdict.ImplicitDeny;
        string byKey = Allow(condition: """ "StringLike":{"dynamodb:LeadingKeys":"${aws:username}"} """);
        Assert.Equal(expected, Decide(byKey, context));
        Assert.Equal(expected, Decide(Allow(resource: Tables + "${aws:username}"), context, Tables + value));
    }

    [Theory]
    [InlineData("*")]
    [InlineData("an?")]
    public void HazardS24_A_wildcard_in_a_key_of_the_request_matches_only_itself(string key) => Assert.Equal(
        Verdict.ImplicitDeny,
        Decide(
            Allow(condition: """ "StringLike":{"dynamodb:LeadingKeys":"ann"} """),
            new ListedValues(("dynamodb:LeadingKeys", [key]))));

    [Fact]
    public void HazardS24_A_colon_in_a_variable_does_not_reach_the_next_field_of_an_arn()
    {
        string policy = Allow(resource: "arn:aws:dynamodb:${aws:PrincipalTag/region}:*:*");
        Assert.Equal(Verdict.Allow, Decide(policy, new ListedValues(("aws:PrincipalTag/region", ["us-east-1"]))));
        Assert.Equal(
            Verdict.ImplicitDeny,
            Decide(policy, new ListedValues(("aws:PrincipalTag/region", ["us-east-1:" + Account])), Tables + "a:b"));
    }

    [Theory]
    [InlineData("1", Verdict.ExplicitDeny)]
    [InlineData("1.0", Verdict.ExplicitDeny)]
    [InlineData("10E-1", Verdict.ExplicitDeny)]
    [InlineData("1.0000000000000000000000000000000000001", Verdict.ImplicitDeny)]
    public void HazardS24_Numbers_are_compared_by_value_with_all_their_digits(string key, Verdict expected)
        => Assert.Equal(expected, Decide(
            Document(Statement("Deny", "*", "*", """ "NumericEquals":{"dynamodb:LeadingKeys":1.00} """)),
            new ListedValues(("dynamodb:LeadingKeys", [key]))));

    /// <summary>A matcher that backtracks would not finish.</summary>
    [Theory]
    [InlineData("*a", "", Verdict.ImplicitDeny)]
    [InlineData("*a", "b", Verdict.Allow)]
    [InlineData("*a?", "", Verdict.ImplicitDeny)]
    [InlineData("*${aws:username}", "", Verdict.ImplicitDeny)]
    public void HazardS32_A_pattern_with_many_stars_is_matched_without_backtracking(
        string unit, string end, Verdict expected)
    {
        string pattern = string.Concat(Enumerable.Repeat(unit, 300)) + "*b*";
        Assert.Equal(expected, Decide(
            Allow(condition: $$""" "StringLike":{"dynamodb:LeadingKeys":"{{pattern}}"} """),
            new ListedValues(("aws:username", ["a"]), ("dynamodb:LeadingKeys", [new string('a', 2047) + end]))));
    }

    private static void CompareWithModel(long count)
    {
        Dictionary<string, int> outcomes = [];
        PolicyScenario.Any.Sample(
            scenario =>
            {
                string expected = new PolicyModel(scenario).Decide();
                PolicyEvaluator evaluator = EvaluatorOf(scenario);
                Decision decision = evaluator.Decide(new ListedValues(scenario.Context));
                Assert.Equal(expected, decision.Verdict switch
                {
                    Verdict.Allow => "Allow",
                    Verdict.ExplicitDeny => "Deny",
                    _ => decision.Layer.ToString(),
                });
                Assert.Equal(decision, evaluator.Constant ?? decision);
                outcomes[expected] = outcomes.GetValueOrDefault(expected) + 1;
            },
            iter: count,
            threads: 1,
            print: static scenario => scenario.ToString());
        Assert.All(
            ["Allow", "Deny", "Identity", "Boundary", "Session"],
            outcome => Assert.InRange(outcomes.GetValueOrDefault(outcome), count / 200, count));
    }

    private static PolicyEvaluator EvaluatorOf(PolicyScenario scenario)
    {
        static IEnumerable<AttachedPolicy> Attach(PolicyLayer layer, params IEnumerable<ModelStatement[]> policies)
            => from policy in policies
               where policy.Length > 0
               let kind = layer == PolicyLayer.Resource ? PolicyKind.Resource : PolicyKind.Identity
               select new AttachedPolicy("policy", layer, PolicyDocument.Parse(PolicyScenario.TextOf(policy), kind))
               {
                   PrincipalIds = s_ids,
               };
        Principal principal = scenario.Caller == PolicyScenario.Root ? Principal.Root(Account) : new()
        {
            Kind = scenario.Caller == PolicyScenario.User ? PrincipalKind.User : PrincipalKind.Session,
            Account = Account,
            Id = s_ids[scenario.Caller],
            SessionName = scenario.Caller == PolicyScenario.User ? "" : "one",
            Policies =
            [
                .. Attach(PolicyLayer.Identity, scenario.Identity.Chunk(2)),
                .. Attach(PolicyLayer.Boundary, scenario.Boundary),
                .. Attach(PolicyLayer.Session, scenario.OfSession.Chunk(2)),
            ],
        };
        return new PolicyEvaluator(
            principal, PolicyAction.Of(scenario.Action), scenario.Resource,
            Attach(PolicyLayer.Resource, scenario.OfResource).SingleOrDefault());
    }
}
