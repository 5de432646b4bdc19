using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Tests.Policies;

/// <summary>Writes policy documents, and evaluates them without a catalog.</summary>
internal static class PolicyBed
{
    public const string Account = "000000000000";
    public const string Iam = $"arn:aws:iam::{Account}:";
    public const string Tables = $"arn:aws:dynamodb:us-east-1:{Account}:table/";

    public static string Document(params string[] statements)
        => $$"""{"Version":"2012-10-17","Statement":[{{string.Join(',', statements)}}]}""";

    /// <param name="condition">The members of the Condition element.</param>
    public static string Allow(string action = "dynamodb:*", string resource = "*", string condition = "")
        => Document(Statement("Allow", action, resource, condition));

    public static string Statement(string effect, string action, string resource = "*", string condition = "")
        => $$"""{"Effect":"{{effect}}","Action":"{{action}}","Resource":"{{resource}}"""
            + (condition.Length == 0 ? "\"}" : $"\",\"Condition\":{{{condition}}}}}");

    public static string Trusting(string principal) => Document(
        $$"""{"Effect":"Allow","Principal":{"AWS":"{{principal}}"},"Action":"sts:AssumeRole"}""");

    /// <summary>A valid policy with exactly this many characters, none of which is whitespace.</summary>
    public static string OfSize(int size)
        => Allow(resource: Tables + new string('t', size - Allow(resource: Tables).Length));

    /// <summary>Decides a request of a user who has only this policy.</summary>
    public static Verdict Decide(
        string policy, ConditionContext context, string resource = Tables + "orders", string action = "GetItem")
    {
        Principal user = new()
        {
            Kind = PrincipalKind.User,
            Account = Account,
            Policies = [new("policy", PolicyLayer.Identity, PolicyDocument.Parse(policy, PolicyKind.Identity))],
        };
        return new PolicyEvaluator(user, PolicyAction.Of(action), resource, null).Decide(context).Verdict;
    }
}

/// <summary>The values of a request, by the spelling of their condition keys.</summary>
internal sealed class ListedValues(params (string Key, string[] Values)[] entries) : ConditionContext
{
    public override IReadOnlyList<string> ValuesOf(ConditionKey key)
        => [.. entries.Where(entry => entry.Key == key.Text).SelectMany(static entry => entry.Values)];
}
