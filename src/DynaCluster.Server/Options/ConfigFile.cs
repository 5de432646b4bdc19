using System.Text;
using System.Text.Unicode;

namespace DynaCluster.Server.Options;

/// <summary>The settings file: one flat JSON object, e.g. { "port": 8000, "data": "/srv/dyna" }, in whatever encoding
/// an editor wrote it.</summary>
public static class ConfigFile
{
    public const string DefaultName = "dynacluster.json";

    /// <summary>More is no settings file.</summary>
    private const int BytesMax = 1024 * 1024;

    /// <param name="path">As asked for; null or empty: the default file, if there is one.</param>
    public static OptionValues Read(string? path)
    {
        string file = string.IsNullOrEmpty(path) ? DefaultName : path;
        OptionValues values = new();
        if (string.IsNullOrEmpty(path) && !Path.Exists(file))
        {
            return values;
        }

        if (Directory.Exists(file))
        {
            values.Fault($"The settings file {file} is a directory. Container engines create one if the file to "
                + "mount does not exist. Remove the directory, or specify a file with --config.");
            return values;
        }

        try
        {
            new ConfigReader(ReadText(file), file, values).Read();
        }
        catch (FormatException e)
        {
            values.Fault(e.Message);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            values.Fault($"Cannot read the settings file {file}: {e.Message}");
        }

        return values;
    }

    /// <inheritdoc cref="Read" path="/param"/>
    public static bool CanReadAgain(string? path)
    {
        FileInfo file = new(string.IsNullOrEmpty(path) ? DefaultName : path);
        return !file.Exists || (file.ResolveLinkTarget(returnFinalTarget: true) ?? file) is FileInfo
        {
            Exists: true, Length: > 0,
        };
    }

    private static string ReadText(string file)
    {
        using FileStream stream = File.OpenRead(file);
        byte[] bytes = new byte[BytesMax + 1];
        int count = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        return count <= BytesMax
            ? Decode(bytes.AsSpan(0, count))
            : throw new FormatException(
                $"The settings file {file} is larger than {BytesMax} bytes. Specify another file with --config.");
    }

    /// <summary>UTF-8 or UTF-16, with or without a mark in front; else what Windows calls ANSI, of which Latin-1 is a
    /// part.</summary>
    private static string Decode(ReadOnlySpan<byte> bytes)
    {
        Encoding encoding = bytes switch
        {
            [0xFF, 0xFE, ..] or [not 0, 0, ..] => Encoding.Unicode,
            [0xFE, 0xFF, ..] or [0, not 0, ..] => Encoding.BigEndianUnicode,
            _ when Utf8.IsValid(bytes) => Encoding.UTF8,
            _ => CodePagesEncodingProvider.Instance.GetEncoding(1252)!, // it has this one
        };
        return encoding.GetString(bytes).TrimStart('\uFEFF');
    }
}
