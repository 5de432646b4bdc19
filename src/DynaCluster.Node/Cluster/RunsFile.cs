using System.Security.Cryptography;
using DynaCluster.Model.Files;
using DynaCluster.Protocol;
using Google.Protobuf;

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

    /// <summary>Stores the message durably.</summary>
    public static void Save(string folder, StoredRuns runs)
    {
        byte[] content = runs.ToByteArray();
        DurableFile.Replace(Path.Combine(folder, FileName), [.. SHA256.HashData(content), .. content]);
    }
}
