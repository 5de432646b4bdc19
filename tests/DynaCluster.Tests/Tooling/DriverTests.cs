using System.Text.RegularExpressions;

namespace DynaCluster.Tests.Tooling;

/// <summary>.ci/driver, run with steps that each test defines.</summary>
public sealed class DriverTests : IDisposable
{
    private const string NamedSteps = """
        step ci fast 1 true
        step check slow 1 true
        step nightly simulation-cache 1 true
        step nightly simulation-regions 1 true
        step nightly mutants-cache 1 true
        step nightly cache 1 true
        step nightly chaos-cache 1 true
        step nightly long 1 true
        part build fast
        part 1 slow
        part 2 long cache
        """;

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
    [InlineData("check", "fast slow")]
    [InlineData("check long", "fast slow long")]
    [InlineData("check cache", "fast slow simulation-cache mutants-cache cache chaos-cache")]
    [InlineData("check mutants-cache regions fast", "fast slow simulation-regions mutants-cache")]
    [InlineData("nightly --from cache", "cache chaos-cache long")]
    [InlineData("nightly --only long,fast", "fast long")]
    [InlineData("nightly --part build", "fast")]
    [InlineData("nightly --part 2", "fast cache long")]
    public async Task The_tier_and_the_names_select_the_steps(string arguments, string steps)
    {
        await DefineAsync(NamedSteps);
        Assert.Equal(steps.Split(' '), await StartedAsync(arguments));
    }

    [Theory]
    [InlineData("cach", "")]
    [InlineData("c.che", "")]
    [InlineData("HEAD", "./dev check takes no commit. Run it without one")]
    public async Task An_unknown_name_gets_the_list_of_names(string name, string advice)
    {
        await DefineAsync(NamedSteps);
        (int exitCode, string output) = await _repository.RunAsync($".ci/driver check long {name}");
        Assert.Equal(2, exitCode);
        Assert.StartsWith($"There is no feature or step named {name}.\n{advice}", output);
        Assert.Contains("\n\nFeatures: cache regions\n\nSteps: cache chaos-cache fast long ", output);
    }

    [Theory]
    [InlineData(600, 1200, "30 min 0 s without the named steps, within its budget of 30 min 0 s")]
    [InlineData(600, 1201, "30 min 1 s without the named steps, OVER its budget of 30 min 0 s")]
    [InlineData(2400, 1000, "56 min 40 s without the named steps, within its budget of 60 min 0 s")]
    public async Task The_check_reports_its_time_against_a_budget_that_grows_on_slow_machines(
        int ci, int check, string report)
    {
        await DefineAsync("""
            step ci fast 1 true
            lane background
            step check slow 1 true
            lane foreground
            step check beside 1 true
            step nightly long 1 true
            """);
        await StartedAsync("check long");
        (int exitCode, string output) = await _repository.RunAsync($$"""
            took() { sed -i "s/ [0-9]* / $2 /" artifacts/ci/$1/result; }
            took fast {{ci}}; took slow {{check}}; took beside 900; took long 9000
            .ci/driver check long --resume
            """);
        Assert.Equal(0, exitCode);
        Assert.Contains($"The check took {report}. The tier ci took {ci / 60} min 0 s of that.\n", output);
    }

    [Theory]
    [InlineData("check --only long")]
    [InlineData("nightly --from no-such-step")]
    [InlineData("nightly --only")]
    [InlineData("nightly --only ,")]
    [InlineData("nightly --only fast --only fast")]
    [InlineData("ci fast")]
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
        return [.. Regex.Matches(output, @"==== (\S+): ").Select(static match => match.Groups[1].Value)];
    }
}
