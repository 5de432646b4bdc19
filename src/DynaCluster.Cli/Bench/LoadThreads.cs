using System.Runtime.InteropServices;
using DynaCluster.Model.Flows;

namespace DynaCluster.Cli.Bench;

/// <summary>The threads of a load, one for each connection. A blocked thread is woken directly by its response, which
/// costs less than the thread pool, and a load spreads over all processors.</summary>
internal static partial class LoadThreads
{
    private const int SetTimerSlack = 29;

    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(200);

    /// <summary>Runs the work on each thread. The first failure cancels the others, and is thrown when all have ended.
    /// </summary>
    /// <param name="work">Receives the thread's number.</param>
    /// <param name="tick">Is called a few times a second meanwhile.</param>
    public static async Task RunAsync(
        int count, Action<int, CancellationToken> work, Action tick, TimeProvider time, CancellationToken token)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(token);
        void Run(int number)
        {
            try
            {
                if (OperatingSystem.IsLinux())
                {
                    _ = ControlProcess(SetTimerSlack, 1, 0, 0, 0); // by default, a sleep may last 50 µs longer
                }

                work(number, ending.Token);
            }
            catch (OperationCanceledException) when (ending.IsCancellationRequested)
            {
                // The cause is reported instead.
            }
            catch
            {
                ending.Cancel();
                throw;
            }
        }

        List<Task> threads = [];
        try
        {
            threads.AddRange(Enumerable.Range(0, count).Select(number => Task.Factory.StartNew(
                () => Run(number), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
            Task all = Task.WhenAll(threads);
            while (!await all.EndsWithinAsync(s_tick, time))
            {
                tick();
            }
        }
        catch (TaskSchedulerException e)
        {
            throw new CliException($"The system allows fewer than {count} threads. Lower --connections.", e);
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(threads);
        }

        token.ThrowIfCancellationRequested();
    }

    /// <summary>The timers of .NET count whole milliseconds, which is longer than many requests take.</summary>
    /// <param name="seconds">Less than one.</param>
    public static void Sleep(double seconds)
    {
        if (OperatingSystem.IsWindows())
        {
            Thread.Sleep((int)Math.Ceiling(seconds * 1e3));
        }
        else
        {
            _ = SleepMicroseconds((uint)Math.Ceiling(seconds * 1e6));
        }
    }

    [LibraryImport("libc", EntryPoint = "usleep")]
    private static partial int SleepMicroseconds(uint count);

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int ControlProcess(int option, nuint second, nuint third, nuint fourth, nuint fifth);
}
