using DynaCluster.Bench.Clusters;
using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Patterns;
using DynaCluster.Expressions;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Bench.Capacity;

/// <summary>What access patterns cost: a microbenchmark of their collection, compared with the CPU time of a whole
/// GetItem, and the memory of a server that gets many distinct expressions.</summary>
internal static class PatternCost
{
    private const int Calls = 2_000_000;
    private const int Keys = 20_000;
    private const double PartMax = 0.02;
    private const double AddedMegabytesMax = 32;

    public static async Task<bool> RunAsync(int pairs, int seconds, int expressions)
    {
        double whole = await MeasureWholeAsync(pairs, seconds);
        bool isMet = true;
        foreach (string projection in (string[])["", "field0, field1, field2"])
        {
            double own = ClusterComparison.Median([.. Enumerable.Range(0, pairs + 2).Select(_ => Measure(projection))]);
            string read = projection.Length == 0 ? "whole item" : "projection";
            isMet &= Footprint.Judge(own <= PartMax * whole,
                $"{read}: {own:F3} µs of a GetItem's {whole:F1} µs, {own / whole:P2} (target {PartMax:P0})");
        }

        (double on, double off) = (await FloodAsync("on", expressions), await FloodAsync("off", expressions));
        return isMet & Footprint.Judge(on - off <= AddedMegabytesMax,
            $"{expressions:N0} expressions: {on:F0} MB, with --patterns off {off:F0} (target +{AddedMegabytesMax})");
    }

    /// <returns>A server's CPU time for one GetItem, in microseconds.</returns>
    private static async Task<double> MeasureWholeAsync(int pairs, int seconds)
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

    /// <returns>The CPU time of the calls that the operation and the pipeline make, in microseconds.</returns>
    private static double Measure(string projection)
    {
        TableSchema table =
            new() { Id = 1, Version = 1, Name = "items", PartitionKey = new("pk", AttributeType.String) };
        PatternStore store = new(new CatalogView(), TimeProvider.System);
        GetRequest request = new()
        {
            Projection = projection.Length == 0 ? ByteString.Empty : ByteString.CopyFrom(new ExpressionCompiler()
                .CompileProjection(ByteString.CopyFromUtf8(projection).Span, new(default, default)).Value),
        };
        GetResponse answer = new() { Size = 1024 };
        RequestAccess access = Rights.Unchecked("GetItem");
        access.HasParts = true;
        TimeSpan before = Environment.CpuUsage.TotalTime;
        for (int call = 0; call < Calls; call++)
        {
            access.Restart();
            RequestPart part = access.AddPart(table, request)!; // it has parts
            part.AddRead(0.5, answer);
            store.Record(MeteredOperation.GetItem, part, new RequestEnd(null, call, Microseconds: 20 + (call % 64)));
        }

        return (Environment.CpuUsage.TotalTime - before).TotalMicroseconds / Calls;
    }

    /// <returns>The server's peak resident memory in MB.</returns>
    private static async Task<double> FloodAsync(string mode, int expressions)
    {
        await using Target server = await Target.StartOursAsync("--patterns", mode);
        await Dataset.LoadItemsAsync(server, keys: 1, itemBytes: 1024);
        using HttpClient http = server.Connect();
        await Parallel.ForAsync(0, expressions, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (number, _)
            => await Dataset.CallAsync(http, server, "GetItem", $$$"""
                {"TableName":"items","Key":{"pk":{"S":"{{{Dataset.Key(0)}}}"}},"ProjectionExpression":"a{{{number}}}"}
                """));
        return ProcessMeter.PeakResidentBytes(server.ProcessId) / 1e6;
    }
}
