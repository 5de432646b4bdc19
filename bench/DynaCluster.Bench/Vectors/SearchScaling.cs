using System.Globalization;

namespace DynaCluster.Bench.Vectors;

/// <summary>Compares searches of a growing table with faiss's exact index and its HNSW graph.</summary>
internal sealed class SearchScaling(Embeddings data, string python, TimeSpan time)
{
    private const string Table = "words";
    private const double CpuRatioMax = 0.3;

    /// <summary>Each query is checked at 10 or at 100 results, with or without the filter.</summary>
    private const int Variants = 4;

    public async Task<bool> RunAsync(int[] sizes, string graphFile)
    {
        await using VectorServer server = await VectorServer.StartAsync(data, "--memory", "3GiB");
        using FaissPeer faiss = new(python);
        await server.CreateAsync(Table);
        await faiss.SetQueriesAsync(data.Queries);
        List<(int Size, SearchTimes Ours, FaissFigures Faiss)> points = [];
        bool isMet = true;
        foreach ((int from, int size) in sizes.Prepend(0).Zip(sizes))
        {
            Console.WriteLine($"      loading vectors {from} to {size}");
            await Task.WhenAll(
                server.LoadAsync(Table, from, size),
                Task.Run(() => faiss.AddAsync(Enumerable.Range(from, size - from).Select(number => data[number]))));
            await server.WarmAsync(Table);
            FaissFigures peer = await faiss.MeasureAsync();
            double recall = await MeasureRecallAsync(server, peer);
            SearchTimes ours = await server.TimeSearchesAsync(Table, time);
            points.Add((size, ours, peer));
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"      median {ours.MedianMs:F2} ms; Flat {peer.Flat.MedianMs:F2} ms; "
                + $"HNSW {peer.Graph.MedianMs:F2} ms at a recall of {peer.GraphRecall:F3}"));
            double ratio = ours.CpuMs / peer.Flat.CpuMs;
            isMet &= Footprint.Judge(recall == 1, $"recall {recall:F4} (target 1)");
            isMet &= Footprint.Judge(
                ratio <= CpuRatioMax,
                $"CPU {ours.CpuMs:F2} against {peer.Flat.CpuMs:F2} ms, {ratio:F2} x Flat (target {CpuRatioMax})");
        }

        await File.WriteAllTextAsync(graphFile, SearchGraph.Draw(sizes,
        [
            ("faiss Flat", [.. points.Select(static one => one.Faiss.Flat.MedianMs)]),
            ("DynaCluster", [.. points.Select(static one => one.Ours.MedianMs)]),
            ("faiss HNSW", [.. points.Select(static one => one.Faiss.Graph.MedianMs)]),
        ]));
        return isMet;
    }

    private async Task<double> MeasureRecallAsync(VectorServer server, FaissFigures peer)
    {
        (int found, int wanted) = (0, 0);
        for (int query = 0; query < data.Queries.Length; query++)
        {
            (int top, bool isFiltered) = (query % 2 == 0 ? 10 : 100, query % Variants >= 2);
            int[] exact = [.. (isFiltered ? peer.NearestKept : peer.Nearest)[query].Take(top)];
            int[] ours =
                await server.SearchAsync(server.SearchOf(Table, query, top, isFiltered ? VectorServer.Kept : ""));
            (found, wanted) = (found + ours.Intersect(exact).Count(), wanted + exact.Length);
        }

        return (double)found / wanted;
    }
}
