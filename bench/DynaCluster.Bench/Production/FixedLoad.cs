using System.Diagnostics;
using System.Runtime.InteropServices;
using DynaCluster.Bench.Logs;

namespace DynaCluster.Bench.Production;

/// <summary>
/// A moderate load, under which few requests share a batch. Requests start on a fixed schedule, and latency counts from
/// the scheduled time, so a stall counts against every request that it delays.
/// </summary>
/// <param name="Rate">Requests per second.</param>
/// <param name="OperationOf">Chooses the operation of a numbered request.</param>
internal sealed partial record FixedLoad(string Name, int Rate, Func<int, OrderOperation> OperationOf)
{
    public static readonly IReadOnlyList<FixedLoad> All =
    [
        new("Mixed requests at 1,500/s", 1500, OrderTable.MixedOperationOf),
        new("PutItem at 300/s", 300, static _ => OrderOperation.PutItem),
    ];

    /// <summary>A system that is too slow gets twice the time, and the result then has a lower rate.</summary>
    /// <param name="cpu">Returns the servers' CPU time so far.</param>
    /// <param name="send">Sends the next request.</param>
    public async Task<LoadResult> RunAsync(Func<TimeSpan> cpu, Func<Task> send, int seconds)
    {
        LatencyHistogram latencies = new();
        TimeSpan before = cpu();
        TimeSpan length = await Task.Factory.StartNew(
            () => Pace(send, seconds, latencies), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await Task.Delay(RatedLoad.Aftermath);
        long count = latencies.Count;
        return new LoadResult(
            count, count / length.TotalSeconds, latencies.Percentile(0.5) / 1000, latencies.Percentile(0.99) / 1000,
            (cpu() - before).TotalMicroseconds / count);
    }

    /// <summary>The timers of .NET can be late by more than a request takes.</summary>
    [LibraryImport("libc", EntryPoint = "usleep")]
    private static partial int SleepMicroseconds(uint count);

    /// <returns>The time until the last response.</returns>
    private TimeSpan Pace(Func<Task> send, int seconds, LatencyHistogram latencies)
    {
        long begun = Stopwatch.GetTimestamp();
        TimeSpan Now() => Stopwatch.GetElapsedTime(begun);
        async Task SendAsync(TimeSpan due)
        {
            await send();
            latencies.Note(Now() - due);
        }

        Task[] running = [.. Enumerable.Repeat(Task.CompletedTask, RatedLoad.InFlight)];
        for (int sent = 0; sent < Rate * seconds && Now().TotalSeconds < 2 * seconds; sent++)
        {
            TimeSpan due = TimeSpan.FromSeconds((double)sent / Rate);
            for (TimeSpan wait = due - Now(); wait > TimeSpan.Zero; wait = due - Now())
            {
                _ = SleepMicroseconds((uint)Math.Ceiling(wait.TotalMicroseconds));
            }

            int free = Task.WaitAny(running);
            running[free].GetAwaiter().GetResult(); // a failed request ends the benchmark
            running[free] = SendAsync(due);
        }

        Task.WhenAll(running).GetAwaiter().GetResult();
        return Now();
    }
}
