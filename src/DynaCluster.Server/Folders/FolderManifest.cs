using System.Buffers;
using System.Text.Json;
using DynaCluster.Protocol;

namespace DynaCluster.Server.Folders;

/// <summary>
/// The file dynacluster.folder, which describes a data directory and is read before anything else in it is opened.
/// </summary>
/// <param name="Format">Increases when the layout changes.</param>
/// <param name="MinimumReader">The lowest format number that a binary must support to open the directory.</param>
/// <param name="Groups">The number of data groups that the cluster was created with.</param>
public sealed record FolderManifest(int Format, int MinimumReader, int Groups)
{
    public const string FileName = "dynacluster.folder";

    /// <summary>What this program writes and the newest that it reads.</summary>
    public const int FormatNow = 8;

    /// <summary>The reader of the oldest supported version, which every directory needs once this version has served
    /// from it.</summary>
    public const int ReaderNeeded = 7;

    /// <summary>The reader that a directory needs once a feature level has ended rollback. Each level has its own.
    /// </summary>
    public static int ReaderOf(uint usedLevel)
        => ReaderNeeded + (int)(Math.Max(usedLevel, FeatureLevels.Lowest) - FeatureLevels.Lowest);

    public byte[] ToJson()
    {
        ArrayBufferWriter<byte> buffer = new();
        using Utf8JsonWriter writer = new(buffer);
        writer.WriteStartObject();
        writer.WriteNumber("format", Format);
        writer.WriteNumber("minimumReader", MinimumReader);
        writer.WriteNumber("groups", Groups);
        writer.WriteEndObject();
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Null when the bytes are not a manifest. Members of later formats are passed over.</summary>
    public static FolderManifest? Parse(ReadOnlySpan<byte> json)
    {
        Dictionary<string, int> numbers = [];
        try
        {
            Utf8JsonReader reader = new(json);
            string name = "";
            while (reader.Read())
            {
                if (reader.TokenType == JsonTokenType.PropertyName)
                {
                    name = reader.GetString() ?? "";
                }
                else if (reader.TokenType == JsonTokenType.Number && reader.CurrentDepth == 1)
                {
                    numbers[name] = reader.GetInt32();
                }
            }
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            return null;
        }

        return numbers.TryGetValue("format", out int format)
            && numbers.TryGetValue("minimumReader", out int reader1)
            && numbers.TryGetValue("groups", out int groups)
            && format >= 1 && reader1 >= 1 && groups >= 1
            ? new FolderManifest(format, reader1, groups)
            : null;
    }
}
