using System.Text;
using DynaCluster.Bench.Clusters;
using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Services;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Bench.Capacity;

/// <summary>A microbenchmark of everything that is counted for one GetItem, compared with the CPU time of a whole one.
/// </summary>
internal static class MeteringCost
{
    private const int Calls = 400_000;
    private const int Threads = 16;
    private const int Keys = 20_000;
    private const double PartMax = 0.02;

    /// <summary>Allows for the noise of the measurement.</summary>
    private const double SharingMax = 1.1;

    /// <returns>A server's CPU time for one GetItem, in microseconds.</returns>
    public static async Task<double> MeasureWholeAsync(int pairs, int seconds)
    {
        double[] wholes = new double[pairs];
        await using (Target server = await Target.StartOursAsync())
        {
            await Dataset.LoadItemsAsync(server, Keys, 1024);
            for (int run = -1; run < pairs; run++)
            {
                wholes[Math.Max(0, run)] =
                    (await Wrk.RunAsync(server, new("get", 64, Keys, 1024), seconds)).CpuMicroseconds;
            }
        }

        return ClusterComparison.Median(wholes);
    }

    public static async Task<bool> RunAsync(int pairs, int seconds)
    {
        double whole = await MeasureWholeAsync(pairs, seconds);
        bool isMet = true;
        foreach (ThroughputMode mode in (ThroughputMode[])[ThroughputMode.Off, ThroughputMode.On])
        {
            double own = ClusterComparison.Median([.. Enumerable.Range(0, pairs + 2).Select(_ => Measure(mode, 1, 1))]);
            isMet &= Footprint.Judge(own <= PartMax * whole,
                $"mode {mode}: {own:F3} µs of a GetItem's {whole:F1} µs, {own / whole:P2} (target {PartMax:P0})");
        }

        double[] ratios = [.. Enumerable.Range(0, pairs).Select(
            static _ => Measure(ThroughputMode.On, Threads, 1) / Measure(ThroughputMode.On, Threads, Threads))];
        return isMet & Footprint.Judge(ClusterComparison.Median(ratios) <= SharingMax,
            $"{Threads} threads on one table against {Threads} tables: {ClusterComparison.Range(ratios)} (target 1)");
    }

    /// <returns>The CPU time of one call, in microseconds.</returns>
    private static double Measure(ThroughputMode mode, int threads, int tables)
    {
        TableEntry[] entries = [.. Enumerable.Range(1, tables).Select(static id => new TableDefinition
        {
            Id = (uint)id,
            Name = $"table{id}",
            BillingMode = BillingMode.Provisioned,
            ReadCapacityUnits = int.MaxValue,
            PartitionKey = new KeyAttribute { Name = "pk", Type = KeyType.String },
        }).Select(static table => new TableEntry(table, TableSchemas.From(table)))];
        CatalogView view = new();
        view.Advance(new CatalogSnapshot
        {
            Revision = 1,
            Cluster = new ClusterDefinition { Throughput = mode },
            Tables = CatalogTables.Empty.With([], entries),
        });
        NodeCapacity node = new(view, TimeProvider.System);
        GetRequest[][] requests =
            [.. Enumerable.Range(0, threads).Select(at => RequestsOf(entries[at % tables].Schema.Id))];
        Thread[] all = [.. requests.Select((own, at) => new Thread(() => Serve(node, entries[at % tables], own)))];
        TimeSpan before = Environment.CpuUsage.TotalTime;
        Array.ForEach(all, static thread => thread.Start());
        Array.ForEach(all, static thread => thread.Join());
        return (Environment.CpuUsage.TotalTime - before).TotalMicroseconds / Calls / threads;
    }

    private static GetRequest[] RequestsOf(uint table) => [.. Enumerable.Range(0, 4096).Select(number =>
    {
        using ItemWriter value = new();
        value.String(Encoding.UTF8.GetBytes(Dataset.Key(number)));
        return new GetRequest
        {
            Target = new Protocol.Target { Table = table },
            Key = ByteString.CopyFrom(KeyCodec.BasePrefix(table, new AttributeView(value.Written))),
        };
    })];

    /// <summary>The calls of the router and of the serving node, in their order.</summary>
    private static void Serve(NodeCapacity node, TableEntry table, GetRequest[] requests)
    {
        GetResponse answer = new() { Size = 1024 };
        for (int call = 0; call < Calls; call++)
        {
            GetRequest request = requests[call % requests.Length];
            TableMeter meter = node.Meters.Of(table.Schema);
            meter.Count(MeteredOperation.GetItem);
            if ((meter.Admit(0, isWrite: false) ?? node.Requests.Admit(request)) is { } throttle)
            {
                throw new InvalidOperationException($"The benchmark was throttled: {throttle}");
            }

            node.Requests.NoteServed(request, answer);
            node.Meters.Of(table.Schema).Charge(MeteredOperation.GetItem, 0, isWrite: false, 0.5);
        }
    }
}
