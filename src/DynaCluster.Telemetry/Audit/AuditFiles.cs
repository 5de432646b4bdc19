using System.Globalization;

namespace DynaCluster.Telemetry.Audit;

/// <summary>A series of numbered files of JSON lines, of which only the newest are kept. Not thread-safe.</summary>
internal sealed class AuditFiles(string directory, string prefix, int countMax, long bytesMax) : IDisposable
{
    private const string Extension = ".jsonl";

    private FileStream? _file;

    /// <param name="lines">Complete lines.</param>
    /// <exception cref="IOException">They may be lost. The next call tries again.</exception>
    public void Append(ReadOnlySpan<byte> lines, bool syncs)
    {
        try
        {
            if (_file is null || _file.Position + lines.Length > bytesMax)
            {
                Open(lines.Length);
            }

            _file!.Write(lines); // Open has set it
            _file.Flush(syncs);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private string PathOf(long number) => Path.Combine(directory, $"{prefix}-{number:D8}{Extension}");

    /// <summary>Continues the newest file if it has space, so that restarts do not displace older files.</summary>
    private void Open(int neededBytes)
    {
        Dispose();
        Directory.CreateDirectory(directory);
        List<long> numbers = [.. Directory.EnumerateFiles(directory, $"{prefix}-*{Extension}")
            .Select(path => long.TryParse(
                Path.GetFileNameWithoutExtension(path.AsSpan())[(prefix.Length + 1)..], NumberStyles.None,
                CultureInfo.InvariantCulture, out long number) && path == PathOf(number) ? number : 0)
            .Where(static number => number > 0).Order()];
        if (numbers.Count == 0 || new FileInfo(PathOf(numbers[^1])).Length + neededBytes > bytesMax)
        {
            numbers.Add(numbers.LastOrDefault() + 1);
        }

        foreach (long old in numbers.SkipLast(countMax))
        {
            File.Delete(PathOf(old));
        }

        _file = new FileStream(PathOf(numbers[^1]), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read, 0);
        _file.Position = Math.Max(0, _file.Length - 1);
        if (_file.ReadByte() is not (-1 or '\n'))
        {
            _file.WriteByte((byte)'\n'); // a crash or a full disk has cut the last line
        }
    }
}
