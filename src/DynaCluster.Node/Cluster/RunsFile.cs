using System.Security.Cryptography;
using DynaCluster.Model.Files;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>The file <c>node.runs</c>: the SHA-256 of a <see cref="StoredRuns"/>, followed by that message.</summary>
public static class RunsFile
{
    public const string FileName = "node.runs";

    /// <returns>An empty message if the file is missing, and null if it is damaged.</returns>
    public static StoredRuns? Load(string folder)
    {
        string file = Path.Combine(folder, FileName);
        if (!File.Exists(file))
        {
            return new StoredRuns();
        }

        ReadOnlySpan<byte> bytes = File.ReadAllBytes(file);
        const int Start = SHA256.HashSizeInBytes;
        return bytes.Length >= Start && bytes.StartsWith(SHA256.HashData(bytes[Start..]))
            ? StoredRuns.Parser.ParseFrom(bytes[Start..])
            : null;
    }

    /// <summary>Opens the record of a new run of the node.</summary>
    internal static RunLedger OpenLedger(DiskNodeSettings settings, ILogger events)
    {
        string file = Path.Combine(settings.Folder, FileName);
        StoredRuns? stored = Load(settings.Folder);
        if (stored is null)
        {
            events.RunRecordDamaged(file);
        }

        return new RunLedger(
            stored ?? new(), (ulong)settings.Random.NextInt64(1, long.MaxValue),
            runs => Task.Factory.StartNew(
                () => Save(settings.Folder, runs), CancellationToken.None, TaskCreationOptions.LongRunning,
                TaskScheduler.Default))
        {
            HasRunBefore = File.Exists(file),
        };
    }

    /// <summary>Stores the message durably.</summary>
    public static void Save(string folder, StoredRuns runs)
    {
        byte[] content = runs.ToByteArray();
        DurableFile.Replace(Path.Combine(folder, FileName), [.. SHA256.HashData(content), .. content]);
    }
}
