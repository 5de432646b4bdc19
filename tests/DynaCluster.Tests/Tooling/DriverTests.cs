using System.Text.RegularExpressions;

namespace DynaCluster.Tests.Tooling;

/// <summary>.ci/driver, run with steps that each test defines.</summary>
public sealed class DriverTests : IDisposable
{
    private readonly ScratchRepository _repository = new(".ci/driver", ".ci/summary.sh");

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task A_failed_step_fails_the_run_without_stopping_it_and_a_skipped_step_is_listed()
    {
        await DefineAsync("""
            step ci first 1 'echo the cause; false; echo unreached'
            step ci second 1 'echo needs a teapot; exit 75'
            step ci third 1 true
            """);
        (int exitCode, string output) = await _repository.RunAsync(".ci/driver ci");
        Assert.Equal(1, exitCode);
        Assert.Matches(@"\d+ s  first +FAILED\n +\d+ s  second +skipped\n +\d+ s  third +passed\n", output);
        Assert.EndsWith(
            "step second: needs a teapot\n\n==== Failed\nstep first:\n    the cause\n\n1 skipped\n1 passed, 1 failed",
            output);
    }

    [Fact]
    public async Task Reported_tests_are_counted_and_the_30_slowest_are_listed()
    {
        string passed = string.Concat(Enumerable.Range(1, 40).Select(
            static n => $"""<test id="{n}" name="T{n}" result="Pass" time="{n}.5" />"""));
        _repository.Write("report.xml", $"""
            <assemblies>{passed}<test id="a" name="Bad(&quot;x&quot;)" result="Fail" time="0"><failure>
            <message><![CDATA[one
            two]]></message></failure></test><test id="b" name="Explicit" result="NotRun" time="0" />
            <test id="c" name="Rare" result="Skip" time="0"><reason>needs root</reason></test></assemblies>
            """);
        await DefineAsync("""step ci tests 1 'cp report.xml "$DYNACLUSTER_REPORTS"; exit 1'""");
        (int exitCode, string output) = await _repository.RunAsync(".ci/driver ci");
        Assert.Equal(1, exitCode);
        Assert.Equal(
            Enumerable.Range(11, 30).Reverse().Select(static n => $"{n}.5 s  T{n}"),
            Regex.Matches(output, @"\S+ s  T\d+").Select(static match => match.Value));
        Assert.Contains("test Rare (tests): needs root\n", output);
        Assert.EndsWith("test Bad(\"x\") (tests):\n    one two\n\n1 skipped\n40 passed, 1 failed", output);
    }

    [Fact]
    public async Task A_step_that_fails_after_its_tests_have_passed_fails_the_run()
    {
        _repository.Write("report.xml", """<assemblies><test id="1" name="T" result="Pass" time="1" /></assemblies>""");
        await DefineAsync("""step ci tests 1 'cp report.xml "$DYNACLUSTER_REPORTS"; exit 3'""");
        (int exitCode, string output) = await _repository.RunAsync(".ci/driver ci");
        Assert.Equal((1, "1 passed, 1 failed"), (exitCode, output.Split('\n')[^1]));
    }

    [Fact]
    public async Task A_step_whose_filter_selects_no_test_fails()
    {
        _repository.Write("report.xml", """<assemblies><test id="1" name="T" result="NotRun" /></assemblies>""");
        await DefineAsync("""step ci tests 1 'cp report.xml "$DYNACLUSTER_REPORTS"'""");
        (int exitCode, string output) = await _repository.RunAsync(".ci/driver ci");
        Assert.Equal((1, "0 passed, 1 failed"), (exitCode, output.Split('\n')[^1]));
    }

    [Fact]
    public async Task Resume_runs_what_has_not_passed_with_the_present_sources()
    {
        await DefineAsync("""
            step ci first 1 true
            step nightly second 1 'test -e artifacts/repaired'
            """);
        Assert.Equal(["first", "second"], await StartedAsync("nightly --resume"));
        _repository.Write("artifacts/repaired", "");
        Assert.Equal(["second"], await StartedAsync("nightly --resume"));
        (int exitCode, string output) = await _repository.RunAsync(".ci/driver nightly --resume");
        Assert.Equal((0, "2 passed, 0 failed"), (exitCode, output.Split('\n')[^1]));
        _repository.Write("new-source", "");
        Assert.Equal(["first", "second"], await StartedAsync("nightly --resume"));
    }

    [Theory]
    [InlineData("ci", "fast")]
    [InlineData("check HEAD", "fast renamed untracked")]
    [InlineData("check HEAD~", "fast committed renamed untracked")]
    [InlineData("check", "fast committed renamed untracked untouched")]
    [InlineData("nightly", "fast committed renamed untracked untouched long")]
    [InlineData("nightly --from untouched", "untouched long")]
    [InlineData("nightly --only long,fast", "fast long")]
    public async Task The_tier_and_the_changed_paths_select_the_steps(string arguments, string steps)
    {
        _repository.Write("old/file", "text");
        await DefineAsync("""
            step ci fast 1 true
            step check committed 1 true 'other/*' 'src/*'
            step check renamed 1 true 'old/*'
            step check untracked 1 true '*.proto'
            step check untouched 1 true 'deploy/*'
            step nightly long 1 true
            """);
        _repository.Write("src/deep/file", "");
        await _repository.CommitAsync();
        await _repository.RunAsync("git mv old new");
        _repository.Write("ä b.proto", "");
        Assert.Equal(steps.Split(' '), await StartedAsync(arguments));
    }

    [Theory]
    [InlineData("check no-such-commit")]
    [InlineData("nightly --from no-such-step")]
    [InlineData("nightly --only")]
    [InlineData("ci HEAD")]
    public async Task Wrong_arguments_run_nothing(string arguments)
    {
        await DefineAsync("step ci fast 1 true");
        (int exitCode, string output) = await _repository.RunAsync($".ci/driver {arguments}");
        Assert.Equal(2, exitCode);
        Assert.DoesNotContain("==== fast", output);
    }

    private Task DefineAsync(string steps)
    {
        _repository.Write(".ci/steps", steps);
        return _repository.CommitAsync();
    }

    private async Task<string[]> StartedAsync(string arguments)
    {
        (_, string output) = await _repository.RunAsync($".ci/driver {arguments}");
        return [.. Regex.Matches(output, @"==== (\w+): ").Select(static match => match.Groups[1].Value)];
    }
}
