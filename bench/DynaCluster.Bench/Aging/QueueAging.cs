using DynaCluster.Processes;

namespace DynaCluster.Bench.Aging;

/// <summary>
/// Compares the CPU time of a Query for the head of a busy queue with that in a new table. One queue has ascending keys
/// and two indexes. Another has descending keys, and is read backwards.
/// </summary>
internal sealed class QueueAging(AgingCluster cluster)
{
    private const int JobsPerSecond = 1000;
    private const int WaitingJobs = 100;
    private const int JobBytes = 100;
    private const int Rounds = 3;
    private const double RatioMax = 3;

    private long _head;

    public static async Task<bool> RunAsync(int deletions, TimeSpan length)
    {
        await using AgingCluster cluster = await AgingCluster.StartAsync(await RunFolder.CreateAsync(), 1, groups: 4);
        QueueAging ascending = new(cluster);
        QueueAging descending = new(cluster) { Sign = -1 };
        return await ascending.RunAsync(deletions, length, [null, "local", "global"])
            & await descending.RunAsync(deletions, length, [null]);
    }

    private int Sign { get; init; } = 1;

    private string Old => $"old{Sign}";

    private string New => $"new{Sign}";

    private async Task<bool> RunAsync(int deletions, TimeSpan length, string?[] indexes)
    {
        foreach (string table in (string[])[Old, New])
        {
            await cluster.CreateAsync(table, isIndexed: indexes.Length > 1);
            await cluster.WriteAsync(table, Jobs(0, WaitingJobs).Select(Put));
        }

        while (_head < deletions)
        {
            await AdvanceAsync((int)Math.Min(2000, deletions - _head));
        }

        using CancellationTokenSource stop = new();
        Task load = AgingCluster.RepeatAsync(
            JobsPerSecond / AgingCluster.BatchSize, _ => AdvanceAsync(AgingCluster.BatchSize), stop.Token);
        bool met = true;
        foreach (string? index in indexes)
        {
            met &= await CompareAsync(index, length);
        }

        await stop.CancelAsync();
        await load;
        return met;
    }

    /// <summary>The CPU time of the queue's writes is measured alone, and subtracted.</summary>
    private async Task<bool> CompareAsync(string? index, TimeSpan length)
    {
        (double oldMicroseconds, double newMicroseconds) = (0, 0);
        for (int round = 0; round < Rounds; round++)
        {
            (TimeSpan Cpu, long Calls) old =
                await cluster.MeasureAsync(length, JobsPerSecond, _ => AskAsync(Old, index));
            TimeSpan writes = (await cluster.MeasureAsync(length, 0, static _ => Task.CompletedTask)).Cpu;
            (TimeSpan Cpu, long Calls) young =
                await cluster.MeasureAsync(length, JobsPerSecond, _ => AskAsync(New, index));
            oldMicroseconds += (old.Cpu - writes).TotalMicroseconds / old.Calls / Rounds;
            newMicroseconds += (young.Cpu - writes).TotalMicroseconds / young.Calls / Rounds;
        }

        string name = index is not null ? $"on the {index} index" : Sign > 0 ? "forwards" : "backwards";
        Console.WriteLine($"      {oldMicroseconds:F0} µs per Query, and {newMicroseconds:F0} µs in the new table");
        double ratio = oldMicroseconds / newMicroseconds;
        return Footprint.Judge(
            ratio is > 0 and <= RatioMax, $"Query {name} after {_head} deletions: {ratio:F2} (target {RatioMax})");
    }

    private async Task AskAsync(string table, string? index)
    {
        int count = (await cluster.CallAsync("Query", new
        {
            TableName = table,
            IndexName = index,
            KeyConditionExpression = "#k = :q",
            ExpressionAttributeNames = new Dictionary<string, string> { ["#k"] = index == "global" ? "queue" : "pk" },
            ExpressionAttributeValues = new Dictionary<string, object> { [":q"] = new { S = "jobs" } },
            ScanIndexForward = Sign > 0,
            Limit = 1,
        })).GetProperty("Count").GetInt32();
        _ = count == 1 ? count : throw new InvalidOperationException($"A Query of {table} has found no job.");
    }

    private async Task AdvanceAsync(int jobs)
    {
        await cluster.WriteAsync(Old, Jobs(_head + WaitingJobs, jobs).Select(Put));
        await cluster.WriteAsync(Old, Jobs(_head, jobs).Select(static job => AgingCluster.Delete("jobs", job)));
        _head += jobs;
    }

    private static object Put(long job) => AgingCluster.Put("jobs", job, JobBytes);

    private IEnumerable<long> Jobs(long first, int count) => Enumerable.Range(0, count).Select(n => Sign * (first + n));
}
