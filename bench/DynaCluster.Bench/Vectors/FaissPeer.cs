using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Vectors;

internal sealed record SearchTimes(double CpuMs, double MedianMs);

/// <param name="Nearest">For each query, the numbers of its 100 nearest vectors.</param>
/// <param name="NearestKept">The same among the vectors that the filter keeps.</param>
internal sealed record FaissFigures(
    int[][] Nearest, int[][] NearestKept, SearchTimes Flat, SearchTimes Graph, double GraphRecall);

/// <summary>Runs faiss_peer.py, which documents the commands.</summary>
internal sealed class FaissPeer(string python) : IDisposable
{
    private readonly Process _process = Process.Start(
        new ProcessStartInfo(python, [Path.Join(ServerBinary.Root, "bench/DynaCluster.Bench/Vectors/faiss_peer.py")])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["OPENBLAS_NUM_THREADS"] = "1" },
        })!; // or it throws

    public Task SetQueriesAsync(float[][] queries) => SendAsync($"queries {queries.Length}", queries);

    public async Task AddAsync(IEnumerable<float[]> vectors)
    {
        foreach (float[][] part in vectors.Chunk(20_000))
        {
            await SendAsync($"add {part.Length}", part);
            await SendAsync("link", []);
        }
    }

    public async Task<FaissFigures> MeasureAsync()
        => JsonSerializer.Deserialize<FaissFigures>(await SendAsync("measure", []))!; // it is an object

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    private async Task<string> SendAsync(string command, float[][] vectors)
    {
        Stream input = _process.StandardInput.BaseStream;
        await input.WriteAsync(Encoding.ASCII.GetBytes(command + "\n"));
        Array.ForEach(vectors, vector => input.Write(MemoryMarshal.AsBytes(vector.AsSpan())));
        await input.FlushAsync();
        return await _process.StandardOutput.ReadLineAsync() ?? throw new EndOfStreamException("faiss has exited.");
    }
}
