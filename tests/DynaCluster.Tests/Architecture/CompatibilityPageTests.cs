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
    public void What_the_page_calls_missing_is_refused_and_the_rest_is_served()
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

        // SearchVectors has another host: the service's ordinary endpoint does not know it either.
        OperationTable known = new([]);
        Assert.All(isMissing[true].Where(name => name != "SearchVectors"),
            name => Assert.NotNull(known.Find($"DynamoDB_20120810.{name}")));
    }
}
