using System.Text.RegularExpressions;
using DynaCluster.Processes;
using DynaCluster.Tests.Architecture;

namespace DynaCluster.Tests.Tooling;

/// <summary>Every check of the repository is run by a step in .ci/steps, and so belongs to a tier.</summary>
public sealed class TierTests
{
    /// <summary>The body of each function suite_NAME in scripts/suites.sh, by the suite's name.</summary>
    internal static Dictionary<string, string> Suites { get; } = Regex
        .Matches(Read("scripts/suites.sh"), @"(?m)^suite_(\w+)\(\) \{(.*\}$|(?s:.*?)^\})")
        .ToDictionary(static match => match.Groups[1].Value.Replace('_', '-'), static match => match.Groups[2].Value);

    /// <summary>The steps, followed by the bodies of all suites that they reach.</summary>
    private static string Commands { get; } = FindCommands();

    [Fact]
    public void Every_suite_is_in_a_tier()
        => Repository.AssertNone(
            Suites.Keys.Except(["cluster"]) // which consists of cluster-fast and cluster-slow
                .Where(static suite => !Calls(Commands, $"test {suite}")),
            "Suites that no step of .ci/steps runs");

    [Fact]
    public void Ci_calls_the_test_command_of_the_readme_which_runs_every_test_project()
    {
        Assert.Matches(@"(?m)^step ci \S+ \d+ '\.ci/native dotnet test[ ']", Commands);
        Repository.AssertNone(
            Repository.Instance.Projects("tests").Select(Path.GetFileName).OfType<string>()
                .Where(static project => !Read("DynaCluster.sln").Contains($"\\{project}\"", StringComparison.Ordinal)),
            "Test projects that are not in DynaCluster.sln");
    }

    [Theory]
    [InlineData("build")]
    [InlineData("sim")]
    [InlineData("chaos")]
    public void Every_other_command_that_checks_something_is_in_a_tier(string command)
        => Assert.Matches($@"(?m)^step .*\./dev {command}('| --)", Commands);

    /// <summary>dotnet test would choose Debug, and every later step would compile the code again.</summary>
    [Fact]
    public void The_solution_has_no_debug_configuration() => Assert.DoesNotContain("Debug|", Read("DynaCluster.sln"));

    [Fact]
    public void Every_benchmark_is_in_a_tier()
    {
        string[] benchmarks =
        [
            .. from file in Repository.Instance.Files
               where file.Path.StartsWith("bench/", StringComparison.Ordinal)
               from Match match in Regex.Matches(file.Tree.ToString(), @"Command \w+ =\s+new\(\s*""([a-z-]+)"",\s+(.*)")
               where !match.Groups[2].Value.StartsWith("\"Internal:", StringComparison.Ordinal) // a child process
               select match.Groups[1].Value,
        ];
        Assert.Equal(
            Regex.Matches(Read("scripts/benchmarks.sh"), "(?m)^  ([a-z-]+)  +[A-Z0-9a-z]")
                .Select(static listed => listed.Groups[1].Value).Order(),
            benchmarks.Order());
        Repository.AssertNone(
            benchmarks.Where(static name => !Regex.IsMatch(Commands, $@"(\./dev bench|try_benchmark) {name} ")),
            "Benchmarks that no step of .ci/steps runs");
    }

    /// <summary>A test with the trait Suite runs only in the suite that selects this value.</summary>
    [Fact]
    public void Every_suite_trait_is_selected_in_a_tier()
        => Repository.AssertNone(
            from file in Repository.Instance.Files
            from Match match in Regex.Matches(file.Tree.ToString(), @"Trait\(""Suite"", ""([^""]*)""\)")
            let project = file.Path.Split('/')[1]
            let runner = project == "DynaCluster.Cluster.Tests" ? "cluster_tests" : "test unit -explicit on"
            where !Regex.IsMatch(Commands, $@"({project} -explicit on|{runner}) -trait Suite={match.Groups[1]}['\s]")
            select $"{file.Path}: {match.Groups[1]}",
            "Suite traits that no suite selects");

    /// <summary>dotnet test leaves explicit tests out, so their project needs a suite for those without a trait.
    /// </summary>
    [Fact]
    public void Every_project_with_explicit_tests_runs_them_in_a_tier()
        => Repository.AssertNone(
            from file in Repository.Instance.Files
            where Regex.IsMatch(file.Tree.ToString(), @"(Fact|Theory)\(.*Explicit = true")
            let project = file.Path.Split('/')[1]
            where !Regex.IsMatch(Commands, $@"run_tests {project} -explicit (on|only) -trait- 'Suite=\*'")
            select file.Path,
            "Explicit tests that no suite runs");

    [Fact]
    public void Every_test_folder_of_another_language_is_in_a_tier()
        => Repository.AssertNone(
            from folder in Directory.EnumerateDirectories(Path.Combine(Repository.Instance.Root, "tests"))
            where !Directory.EnumerateFiles(folder, "*.csproj").Any()
            let name = $"tests/{Path.GetFileName(folder)}"
            let use = File.Exists(Path.Combine(folder, "run")) ? $"{name}/run" : $"{name}[/ ]"
            where !Regex.IsMatch(Commands, use)
            select name,
            "Test folders that no suite uses");

    /// <summary>node --test finds its files itself, but Python modules are named one by one.</summary>
    [Fact]
    public void Every_python_test_is_run()
        => Repository.AssertNone(
            from file in Directory.EnumerateFiles(Path.Combine(Repository.Instance.Root, "tests/clients"), "test_*.py")
            let module = Path.GetFileNameWithoutExtension(file)
            where !Regex.IsMatch(Read("tests/clients/run"), $@"unittest .*\b{module}\b")
            select module,
            "Python tests that tests/clients/run does not name");

    /// <summary>A step without a recorded duration counts once ./dev check --record has run.</summary>
    [Fact]
    public async Task The_check_adds_at_most_ten_minutes_to_the_tier_ci()
    {
        ScratchRepository.RequireScripts();
        Assert.Matches(
            "add (at least )?([1-9]|10) minutes to the tier ci",
            await Shell.MustAsync($"'{Repository.Instance.Root}/dev' check --list 2>&1"));
    }

    [Fact]
    public async Task The_tier_ci_and_the_parts_of_nightly_share_the_build_and_run_every_other_step_once()
    {
        ScratchRepository.RequireScripts();
        static async Task<string[]> ListAsync(string arguments)
            => (await Shell.MustAsync($"'{Repository.Instance.Root}/dev' {arguments} --list 2>/dev/null")).Split('\n');
        string[] build = await ListAsync("nightly --part build");
        List<string> steps = [.. build.Union(await ListAsync("ci"))];
        foreach (int part in Enumerable.Range(1, 3))
        {
            string[] listed = await ListAsync($"nightly --part {part}");
            Assert.Equal(build, listed[..build.Length]);
            steps.AddRange(listed[build.Length..]);
        }

        Assert.Equal((await ListAsync("nightly")).Order(), steps.Order());
    }

    private static string FindCommands()
    {
        string commands = string.Join('\n', Regex.Matches(Read(".ci/steps"), @"(?m)^step [^']*'[^']*'"));
        HashSet<string> reached = [];
        while (Suites.Keys.Except(reached).FirstOrDefault(name => Calls(commands, $"test {name}")) is { } next)
        {
            reached.Add(next);
            commands += $"\n{Suites[next]}";
        }

        return commands;
    }

    private static bool Calls(string commands, string command) => Regex.IsMatch(commands, $@"\./dev {command}[ '\n]");

    private static string Read(string file) => File.ReadAllText(Path.Combine(Repository.Instance.Root, file));
}
