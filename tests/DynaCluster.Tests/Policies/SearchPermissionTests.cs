using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using static DynaCluster.Tests.Policies.PolicyBed;

namespace DynaCluster.Tests.Policies;

/// <summary>A search can return any item of its index, so a policy that hides some items forbids it.</summary>
public sealed class SearchPermissionTests
{
    private const string Table = Tables + "orders";
    private const string Index = Table + "/index/similar";
    private const string OwnKeys = """ "ForAllValues:StringEquals":{"dynamodb:LeadingKeys":["ann"]} """;
    private const string SecretKeys = """ "ForAnyValue:StringEquals":{"dynamodb:LeadingKeys":["secret"]} """;
    private const string SecretAttribute = """ "ForAnyValue:StringEquals":{"dynamodb:Attributes":["ssn"]} """;

    [Theory]
    [InlineData("dynamodb:SearchVectors", Index, "", true)]
    [InlineData("dynamodb:SearchVectors", Table, "", false)]
    [InlineData("dynamodb:Scan", Index, "", false)]
    [InlineData("dynamodb:*", "*", OwnKeys, false)]
    [InlineData("dynamodb:*", "*", """ "StringEqualsIfExists":{"dynamodb:Select":"SPECIFIC_ATTRIBUTES"} """, false)]
    public void HazardV06_Only_an_Allow_of_the_whole_index_grants_a_search(
        string action, string resource, string condition, bool isAllowed)
        => Assert.Equal(isAllowed, Allows(Statement("Allow", action, resource, condition)));

    [Theory]
    [InlineData("dynamodb:Scan", Table, "", false)]
    [InlineData("dynamodb:Scan", Index, "", false)]
    [InlineData("dynamodb:GetItem", Table, SecretKeys, false)]
    [InlineData("dynamodb:Query", "*", SecretAttribute, false)]
    [InlineData("dynamodb:*", Table, SecretKeys, false)]
    [InlineData("dynamodb:Scan", Tables + "other", "", true)]
    [InlineData("dynamodb:Scan", Table + "/index/other", "", true)]
    [InlineData("dynamodb:GetItem", Table, "", true)]
    [InlineData("dynamodb:PutItem", Table, SecretKeys, true)]
    public void HazardV06_A_Deny_that_hides_items_denies_a_search(
        string action, string resource, string condition, bool isAllowed)
        => Assert.Equal(
            isAllowed, Allows(Statement("Allow", "dynamodb:*"), Statement("Deny", action, resource, condition)));

    [Theory]
    [InlineData("NotAction", "DescribeTable", "Resource", Table, false)]
    [InlineData("NotAction", "SearchVectors", "Resource", Table, true)]
    [InlineData("Action", "*", "NotResource", Table, false)]
    [InlineData("Action", "*", "NotResource", Index, true)]
    public void HazardV06_A_Deny_with_exceptions_denies_a_search_unless_it_exempts_it(
        string actions, string action, string resources, string resource, bool isAllowed)
        => Assert.Equal(isAllowed, Allows(
            Statement("Allow", "dynamodb:*"),
            $$"""{"Effect":"Deny","{{actions}}":"dynamodb:{{action}}","{{resources}}":"{{resource}}"}"""));

    private static bool Allows(params string[] statements)
        => Decide(Document(statements), new ListedValues(), Index, "SearchVectors") == Verdict.Allow;
}
