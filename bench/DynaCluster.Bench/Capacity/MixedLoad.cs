using System.Collections.Concurrent;
using System.Diagnostics;

namespace DynaCluster.Bench.Capacity;

/// <summary>The result of one rate. Rates are per second, and latencies in milliseconds.</summary>
/// <param name="Goodput">The capacity units of the requests that succeeded within a second.</param>
/// <param name="Unsent">Requests that found all connections busy.</param>
/// <param name="Failed">Requests with an error other than throttling, and those of the quiet table with any error.
/// </param>
internal sealed record MixedResult(
    double Offered, double Served, double Goodput, double Throttled, double Unsent, long Failed, double P50,
    double P99)
{
    /// <summary>The capacity units of the requests that succeeded after more than a second.</summary>
    public double Late { get; init; }
}

/// <summary>
/// An open-loop load of reads, writes and scans on the table "items", and point reads of the table "quiet" from one
/// more client. A request is sent at its time whether or not earlier ones have been answered, and is never retried.
/// </summary>
internal sealed class MixedLoad(Target target, int keys) : IDisposable
{
    public const int ItemBytes = 1024;

    private const int ConnectionsPerNode = 400;
    private const int ScanItems = 1000;

    private readonly ConcurrentStack<HttpConnection>[] _idle = [.. target.Endpoints.Select(static endpoint
        => new ConcurrentStack<HttpConnection>(
            Enumerable.Range(0, ConnectionsPerNode).Select(_ => new HttpConnection(new Uri(endpoint)).Open())))];

    private readonly (byte[] Bytes, int Units)[] _requests =
        [.. Enumerable.Range(0, 2003).Select(at => Make(at, keys))];

    /// <summary>How often each error that counts as a failure has occurred.</summary>
    public ConcurrentDictionary<string, int> Errors { get; } = [];

    /// <param name="seconds">The first third of them is not measured.</param>
    public async Task<MixedResult> RunAsync(double rate, double seconds)
    {
        Counts counts = new(Stopwatch.GetTimestamp(), seconds / 3, seconds);
        Task<double[]> quiet = Task.Factory.StartNew(
            () => ReadQuietly(counts), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await Task.Factory.StartNew(
            () => Send(rate, counts), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        while (_idle.Sum(static one => one.Count) < _idle.Length * ConnectionsPerNode)
        {
            await Task.Delay(50);
        }

        (double[] latencies, double measured) = (await quiet, counts.Until - counts.From);
        return new MixedResult(
            rate, counts.Served / measured, counts.Units / measured, counts.Throttled / measured,
            counts.Unsent / measured,
            counts.Failed, latencies[latencies.Length / 2], latencies[latencies.Length * 99 / 100])
        {
            Late = counts.LateUnits / measured,
        };
    }

    public void Dispose()
    {
        foreach (HttpConnection connection in _idle.SelectMany(static one => one))
        {
            connection.Dispose();
        }
    }

    /// <summary>Of ten requests, six are GetItem, three PutItem and one a Scan of a megabyte.</summary>
    private static (byte[], int) Make(int at, int keys)
    {
        string key = $$"""{"pk":{"S":"{{Dataset.Key(at * 7919 % keys)}}"}""";
        return (at % 10) switch
        {
            0 => (HttpConnection.Request(
                "Scan", $$$"""{"TableName":"items","Limit":{{{ScanItems}}},"ConsistentRead":true}"""), ScanItems / 4),
            3 or 5 or 7 => (HttpConnection.Request(
                "PutItem", $$$"""{"TableName":"items","Item":{{{key}}},"v":{"S":"{{{new string('v', 1000)}}}"} } }"""),
                1),
            _ => (HttpConnection.Request(
                "GetItem", $$"""{"TableName":"items","ConsistentRead":true,"Key":{{key}} } }"""), 1),
        };
    }

    private void CountError(string text) => Errors.AddOrUpdate(text, 1, static (_, count) => count + 1);

    private void Send(double rate, Counts counts)
    {
        for (long sent = 0; counts.Now < counts.Until; Thread.Sleep(1))
        {
            for (; sent < counts.Now * rate; sent++)
            {
                if (_idle[sent % _idle.Length].TryPop(out HttpConnection? connection))
                {
                    _ = CallAsync(connection, sent, counts);
                }
                else
                {
                    counts.Add(ref counts.Unsent, 1);
                }
            }
        }
    }

    private async Task CallAsync(HttpConnection connection, long number, Counts counts)
    {
        ((byte[] request, int units), double begun) = (_requests[number % _requests.Length], counts.Now);
        try
        {
            int status = await connection.CallAsync(request);
            counts.Add(ref status == 200 ? ref counts.Served : ref status == 400 ? ref counts.Throttled
                : ref counts.Failed, 1);
            bool isLate = counts.Now - begun > 1;
            counts.Add(ref isLate ? ref counts.LateUnits : ref counts.Units, status == 200 ? units : 0);
            if (status >= 500)
            {
                CountError(connection.Body);
            }
        }
        catch (Exception e) when (e is IOException or System.Net.Sockets.SocketException)
        {
            Interlocked.Increment(ref counts.Failed);
            CountError(e.Message);
        }
        finally
        {
            _idle[number % _idle.Length].Push(connection);
        }
    }

    /// <returns>The latencies, ascending.</returns>
    private double[] ReadQuietly(Counts counts)
    {
        byte[] request = HttpConnection.Request("GetItem", """{"TableName":"quiet","Key":{"pk":{"S":"a"}}}""");
        HttpConnection[] connections =
            [.. target.Endpoints.Select(static one => new HttpConnection(new Uri(one)).Open())];
        List<double> latencies = [];
        for (int call = 0; counts.Now < counts.Until || latencies.Count == 0; call++, Thread.Sleep(5))
        {
            double begun = counts.Now;
            HttpConnection connection = connections[call % connections.Length];
            if (connection.Call(request) != 200)
            {
                counts.Add(ref counts.Failed, 1);
                CountError($"the quiet table: {connection.Body}");
            }

            latencies.AddRange(counts.Now >= counts.From ? [1000 * (counts.Now - begun)] : []);
        }

        Array.ForEach(connections, static one => one.Dispose());
        return [.. latencies.Order()];
    }

    /// <summary>What has happened between two times of a run, which are in seconds from its start.</summary>
    private sealed record Counts(long Begun, double From, double Until)
    {
        public long Served;
        public long Units;
        public long LateUnits;
        public long Throttled;
        public long Unsent;
        public long Failed;

        public double Now => Stopwatch.GetElapsedTime(Begun).TotalSeconds;

        public void Add(ref long counter, long value)
            => Interlocked.Add(ref counter, Now is var now && now >= From && now < Until ? value : 0);
    }
}
