using System.Text.RegularExpressions;
using DynaCluster.Router.GlobalTables;
using DynaCluster.Router.Http;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Streams;
using DynaCluster.Tests.Router;

namespace DynaCluster.Tests.Architecture;

/// <summary>docs/reference/compatibility.md says of each operation what the code does with it.</summary>
public sealed partial class CompatibilityPageTests
{
    [GeneratedRegex(@"^\| ([A-Z]\w+) \| (done|differs|fixed|missing) \|", RegexOptions.Multiline)]
    private static partial Regex Row { get; }

    [Fact]
    public void The_page_lists_exactly_the_operations_that_are_served()
    {
        RouterHost host = new();
        DynamoOperation[] served =
        [
            .. TableOperations.All(host.Context), .. ItemOperations.All(host.Context),
            .. StreamOperations.All(host.Context), .. GlobalTableOperations.All(host.Context),
        ];
        string page = File.ReadAllText(Path.Combine(Repository.Instance.Root, "docs/reference/compatibility.md"));
        ILookup<bool, string> isMissing = Row.Matches(page)
            .ToLookup(row => row.Groups[2].Value == "missing", row => row.Groups[1].Value);
        Assert.Equal(
            served.Select(one => one.Name).Except(["TrentService.DescribeKey"]).Order(), isMissing[false].Order());
        Assert.Empty(isMissing[true]);
    }
}
