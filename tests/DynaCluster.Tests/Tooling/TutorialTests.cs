using System.Text;
using System.Text.RegularExpressions;
using DynaCluster.Processes;
using DynaCluster.Tests.Architecture;

namespace DynaCluster.Tests.Tooling;

/// <summary>Runs the sh blocks of the README and the tutorials as written, one shell for each page. Every command must
/// succeed, and a text block must equal the last lines of output of the sh block before it.</summary>
public sealed class TutorialTests
{
    private const int PageSecondsMax = 600;

    /// <summary>Patterns for the results that a page describes in prose, in the order of their appearance.</summary>
    private static readonly Dictionary<string, string[]> s_results = new()
    {
        ["README.md"] = [@"""N"": ""1""", "Feeling Good", @"(?:^\{.*""title"".*\n){8}", "1 of 3 nodes"],
        ["docs/tutorial/getting-started.md"] = [@"(?:^.*Nina Simone.*\n){3}"],
        ["docs/tutorial/first-cluster.md"] = ["zone-3", "1 of 3 nodes", @"\b5 equal"],
        ["docs/tutorial/two-regions.md"] = [@"^eu\neu$", "eu-west-1"],
        ["docs/tutorial/three-regions.md"] = ["stretch-1", "of 3 regions"],
        ["docs/tutorial/testing-your-application.md"] = [@"^\{""endpoint"":""http://127\.0\.0\.1:\d+"""],
    };

    public static TheoryData<string> Pages { get; } =
    [
        "README.md",
        .. Directory.EnumerateFiles(Path.Combine(Repository.Instance.Root, "docs/tutorial"))
            .Select(static file => $"docs/tutorial/{Path.GetFileName(file)}").Order(StringComparer.Ordinal),
    ];

    [Theory(Explicit = true)]
    [Trait("Suite", "tutorials")]
    [MemberData(nameof(Pages))]
    public async Task The_commands_of_a_page_work_as_written(string page)
    {
        string root = Repository.Instance.Root;
        Block[] blocks = Parse(File.ReadAllText(Path.Combine(root, page)));
        Assert.NotEmpty(blocks);
        using TemporaryFolder folder = new();
        File.WriteAllText(Path.Combine(folder.Path, "page.sh"), Script(blocks, folder.Path));

        (int exitCode, string errors) = await Shell.RunAsync(
            $"timeout -s KILL {PageSecondsMax} '{root}/scripts/sandbox' bash '{folder.Path}/page.sh'");

        string[] outputs = [.. blocks.Select((_, at) => Path.Combine(folder.Path, $"{at}"))
            .TakeWhile(File.Exists).Select(File.ReadAllText)];
        string transcript = string.Concat(outputs.Zip(blocks, static (output, block) => block.Commands + output));
        TestContext.Current.TestOutputHelper?.WriteLine($"{transcript}\nStandard error:\n{errors}");
        Assert.True(exitCode == 0, $"Block {outputs.Length} of {page} ended with exit code {exitCode}.");
        foreach ((Block block, string output) in blocks.Zip(outputs).Where(static one => one.First.Expected != ""))
        {
            Assert.EndsWith("\n" + block.Expected, "\n" + output, StringComparison.Ordinal);
        }

        Assert.Matches("(?m)" + string.Join("(?s:.*)", s_results[page]), string.Concat(outputs));
    }

    private static Block[] Parse(string page) =>
    [
        .. Regex.Matches(page, @"(?ms)^```sh\n(.*?)^```\n(?:\s*^```text\n(.*?)^```\n)?")
            .Select(static match => new Block(match.Groups[1].Value, match.Groups[2].Value)),
    ];

    private static string Script(Block[] blocks, string folder)
    {
        StringBuilder script = new("set -eo pipefail\n");
        foreach ((int at, Block block) in blocks.Index())
        {
            // The reader leaves the server running, and continues in a second terminal when it is ready.
            string rest = block.Commands.StartsWith("dotnet run", StringComparison.Ordinal)
                ? $" &\nuntil grep -qs '\"Listening\"' '{folder}/{at}'; do kill -0 $!; sleep 0.2; done"
                : "";
            script.Append($"{{\n{block.Commands}}} >'{folder}/{at}'{rest}\n");
        }

        return script.ToString();
    }

    private sealed record Block(string Commands, string Expected);
}
