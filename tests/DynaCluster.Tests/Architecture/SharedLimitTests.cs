using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace DynaCluster.Tests.Architecture;

/// <summary>A bound that one type uses is declared in that type, where its reader finds it.</summary>
public sealed class SharedLimitTests
{
    private const string LimitsPath = "src/DynaCluster.Model/Limits";

    /// <summary>Tests, benchmarks or the simulator need these, and cannot see the type that uses them.</summary>
    private static readonly string[] s_neededOutside =
    [
        "CacheBytesMin", "CacheLagMax", "GatewayRetriesMax", "InlineRequestBytesMax", "InlineRequestDuration",
        "SocketLoopRoundDuration", "StopDuration",
    ];

    [Fact]
    public void Every_constant_of_Limits_has_several_users()
    {
        VariableDeclaratorSyntax[] constants = [.. Repository.Instance.Product
            .Where(file => TypePathOf(file) == LimitsPath)
            .SelectMany(file => file.Unit.DescendantNodes().OfType<VariableDeclaratorSyntax>())];
        IEnumerable<(string Constant, string User)> derivations = constants
            .SelectMany(constant => constant.DescendantNodes().OfType<IdentifierNameSyntax>())
            .Select(name => (name.Identifier.Text, LimitsPath));
        ILookup<string, string> users = Repository.Instance.Product.SelectMany(UsesIn).Concat(derivations).Distinct()
            .ToLookup(use => use.Constant, use => use.User);
        Repository.AssertNone(
            constants.Select(constant => constant.Identifier.Text).Except(s_neededOutside)
                .Where(name => users[name].Count() < 2)
                .Select(name => $"{name}: {users[name].FirstOrDefault() ?? "unused"}"),
            "Constants of Limits that belong to their only user");
    }

    private static IEnumerable<(string Constant, string User)> UsesIn(SourceFile file)
        => file.Unit.DescendantTokens()
            .Where(token => token.Text == "Limits" && token.GetNextToken().Text == ".")
            .Select(token => (token.GetNextToken().GetNextToken().Text, TypePathOf(file)));

    /// <summary>The same for all parts of a partial type.</summary>
    private static string TypePathOf(SourceFile file)
        => file.Path[..file.Path.IndexOf('.', file.Path.LastIndexOf('/'))];
}
