using DynaCluster.Bench.Clusters;
using DynaCluster.Model.Encryption;
using DynaCluster.Processes;

namespace DynaCluster.Bench;

/// <summary>The CPU time per operation of an encrypted server, compared with that of a plain one.</summary>
internal static class EncryptionCost
{
    private const int ItemBytes = 1024;
    private const int Connections = 64;

    /// <summary>Puts come last, so that no compaction runs during the reads.</summary>
    private static readonly (string Name, double Bar)[] s_workloads =
        [("get", 1.25), ("query", 1.5), ("scan", 1.5), ("put", 1.25)];

    public static async Task<bool> RunAsync(int keys, int pairs, int seconds)
    {
        using TemporaryFolder folder = new();
        string key = Path.Combine(folder.Path, "master.key");
        await File.WriteAllTextAsync(key, Convert.ToHexString(GcmCipher.NewKey()));
        await using Target plain = await Target.StartOursAsync(),
            encrypted = await Target.StartOursAsync("--master-key", "file:" + key);
        await Dataset.LoadAsync(plain, keys, ItemBytes);
        await Dataset.LoadAsync(encrypted, keys, ItemBytes);
        CpuComparison comparison = new(pairs, seconds);
        bool isMet = true;
        foreach ((string name, double bar) in s_workloads)
        {
            Workload load = new(name, Connections, keys, ItemBytes);
            List<Side> sides =
            [
                new($"{name}, plain", duration => Wrk.RunAsync(plain, load, duration)),
                new($"{name}, encrypted", duration => Wrk.RunAsync(encrypted, load, duration)),
            ];
            isMet &= await comparison.CompareAsync(name, sides, bar);
        }

        return isMet;
    }
}
