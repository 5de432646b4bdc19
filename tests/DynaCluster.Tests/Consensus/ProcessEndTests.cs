using DynaCluster.Consensus;

namespace DynaCluster.Tests.Consensus;

public sealed class ProcessEndTests
{
    private const string Failed = "the log could not be written and synced. Check the device";

    [Fact]
    public void A_process_without_memory_does_not_blame_the_disk()
    {
        string said = ProcessEnd.Describe(Failed, new InsufficientMemoryException());
        Assert.Contains("out of memory", said, StringComparison.Ordinal);
        Assert.DoesNotContain("device", said, StringComparison.Ordinal);
    }

    [Fact]
    public void Any_other_cause_is_told_behind_what_failed()
        => Assert.Equal($"{Failed} (IOException: no space)", ProcessEnd.Describe(Failed, new IOException("no space")));

    [Fact]
    public void The_first_line_is_followed_by_the_stacks_of_the_exception_and_its_causes()
    {
        static void Enumerate() => throw new InvalidOperationException("modified");
        using StringWriter errors = new();

        ProcessEnd.Report(errors, Failed, new IOException("outer", Record.Exception(Enumerate)));

        Assert.StartsWith($"dynacluster: {Failed}{Environment.NewLine}", errors.ToString());
        Assert.Matches($"(?s)outer.*modified.* at .*{nameof(Enumerate)}", errors.ToString());
    }
}
