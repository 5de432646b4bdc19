using System.Text.RegularExpressions;

namespace DynaCluster.Tests.Tooling;

/// <summary>.ci/driver, run with steps that each test defines.</summary>
public sealed class DriverTests : IDisposable
{
    private readonly ScratchRepository _repository =
        new(".ci/driver", ".ci/lanes.sh", ".ci/durations.sh", ".ci/summary.sh", "scripts/builds.sh");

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

    [Theory(Explicit = true)]
    [Trait("Suite", "properties")]
    [InlineData("ci", "fast")]
    [InlineData("check HEAD", "fast renamed untracked")]
    [InlineData("check HEAD~", "fast committed renamed untracked")]
    [InlineData("check", "fast committed renamed untracked untouched")]
    [InlineData("nightly", "fast committed renamed untracked untouched long")]
    [InlineData("nightly --from untouched", "untouched long")]
    [InlineData("nightly --only long,fast", "fast long")]
    [InlineData("nightly --part build", "fast")]
    [InlineData("nightly --part 2", "fast renamed long")]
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
            part build fast
            part 1 committed
            part 2 long renamed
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
    [InlineData("nightly --only ,")]
    [InlineData("nightly --only fast --only fast")]
    [InlineData("ci HEAD")]
    [InlineData("ci --part 1")]
    [InlineData("nightly --part 4")]
    [InlineData("nightly --part 1 --only fast")]
    public async Task Wrong_arguments_run_nothing(string arguments)
    {
        await DefineAsync("step ci fast 1 true");
        (int exitCode, string output) = await _repository.RunAsync($".ci/driver {arguments}");
        Assert.Equal(2, exitCode);
        Assert.DoesNotContain("==== fast", output);
    }

    [Fact]
    public async Task A_changed_command_or_suite_selects_only_its_step()
    {
        const string Steps = """
            step check a 1 ': ./dev test a' 'src/*'
            step check b 1 ': ./dev test b-b' 'src/*'
            step check c 1 ': ./dev test c' 'src/*'
            step check d 1 ': old' 'src/*'
            """;
        const string Suites = "suite_a() { same; }\nsuite_b_b() {\n  old\n}\nsuite_c() {\n  same\n}\n# old\n";
        _repository.Write("scripts/suites.sh", Suites);
        await DefineAsync(Steps);
        _repository.Write("scripts/suites.sh", Suites.Replace("old", "new"));
        _repository.Write(".ci/steps", Steps.Replace("old", "new"));
        Assert.Equal(["b", "d"], await StartedAsync("check HEAD"));
    }

    [Fact]
    public async Task The_lanes_run_at_the_same_time_and_a_step_that_runs_alone_waits_for_both()
    {
        await DefineAsync("""
            step ci before 1 'mkfifo artifacts/pipe'
            lane background
            step ci sender 1 'echo hello >artifacts/pipe'
            step ci broken 1 'sleep 0.5; false' # outlasts the other lane, so that the last step has to wait
            lane foreground
            step ci receiver 1 'cat artifacts/pipe'
            lane alone
            step ci after 1 'cat artifacts/ci/{broken,receiver}/result'
            """);
        (int exitCode, string output) = await _repository.RunAsync(".ci/driver ci");
        Assert.Contains("receiver| hello\n", output);
        Assert.Equal((1, "4 passed, 1 failed"), (exitCode, output.Split('\n')[^1]));
    }

    [Fact]
    public async Task An_interruption_stops_both_lanes()
    {
        await DefineAsync("""
            lane background
            step ci first 1 'echo $$ >artifacts/a; exec sleep 50' # runs until it is interrupted
            lane foreground
            step ci second 1 'echo $$ >artifacts/b; exec sleep 50' # runs until it is interrupted
            step ci third 1 true
            """);
        (_, string output) = await _repository.RunAsync("""
            mkdir artifacts; mkfifo artifacts/a artifacts/b
            .ci/driver ci &
            steps=$(timeout 60 cat artifacts/a artifacts/b)
            kill $!; wait $!; echo "exit code $?"
            for step in $steps; do
              timeout 20 sh -c "while grep -qs . /proc/$step/cmdline; do sleep 0.1; done" || echo alive # polls
            done
            """);
        Assert.EndsWith("To continue: ./dev ci --resume\nexit code 130", output);
        Assert.DoesNotContain("passed after", output); // no step ran to its end
        Assert.DoesNotContain("third", output);
    }

    [Fact]
    public async Task The_estimate_takes_the_longer_lane_and_only_passed_steps_are_recorded()
    {
        _repository.Write(".ci/durations", "a 600\nb 1200\nc 1500\nd 2400\n");
        await DefineAsync("""
            lane background
            step ci a 1 true
            step ci b 1 false
            lane foreground
            step ci c 1 true
            lane alone
            step ci d 1 true
            step ci e 1 true
            """);
        Assert.EndsWith(
            "at least 70 minutes to the build. Not recorded: e",
            (await _repository.RunAsync(".ci/driver ci --list")).Output);
        await _repository.RunAsync(".ci/driver ci --record --only a,b,e");
        Assert.Matches(
            @"\na \d\d?\nb 1200\nc 1500\nd 2400\ne \d\d?$", (await _repository.RunAsync("cat .ci/durations")).Output);
    }

    [Fact]
    public async Task Resume_repeats_a_step_during_which_the_sources_changed()
    {
        await DefineAsync("step ci first 1 'rm -f edit'");
        _repository.Write("edit", "");
        await StartedAsync("ci");
        _repository.Write("edit", "");
        Assert.Equal(["first"], await StartedAsync("ci --resume"));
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
