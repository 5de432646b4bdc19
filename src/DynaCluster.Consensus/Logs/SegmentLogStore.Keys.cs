using System.Globalization;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// The encryption keys of segments. A file keeps one key for its whole lifetime, and its name contains the key's
/// generation, as in <c>000003.2.log</c>. The name of a plaintext file has no generation.
/// </summary>
public sealed partial class SegmentLogStore
{
    /// <summary>The paths of the files that are there now, each with the generation of its key. Thread-safe.</summary>
    public IEnumerable<(string Path, uint Generation)> Files
        => Directory.EnumerateFiles(_folder, "*" + SegmentSuffix).Select(static path => (path, GenerationOf(path)));

    /// <summary>
    /// Moves the entries of one segment that has an older key. When no such segment has live entries, starts a new
    /// segment, which deletes the old ones that are free.
    /// </summary>
    public void Renew()
    {
        if (_keys.NewestLogKey is not { } key)
        {
            return;
        }

        if (_segments.Find(s => s.Key != key && s.LiveBytes > 0) is { } old)
        {
            Move(old);
        }
        else if (_segments.Exists(s => s.Key != key))
        {
            BeginSegment(0, key);
        }

        if (_segments.TrueForAll(s => s.Key == key))
        {
            DeleteReleased(int.MaxValue);
            DurableFile.SyncFolder(_folder); // a deleted file must not reappear after its key is gone
            _keys.ForgetLogKeysBefore(key.Generation);
        }
    }

    private static string SegmentPath(string folder, int file, LogKey? key) => Path.Combine(
        folder, string.Create(
            CultureInfo.InvariantCulture, $"{file:D6}{(key is null ? "" : ".")}{key?.Generation}{SegmentSuffix}"));

    private static uint GenerationOf(string path) => Path.GetFileName(path).Split('.') is [_, var text, _]
        && uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint generation) ? generation : 0;

    private LogKey? KeyOf(string path) => GenerationOf(path) is > 0 and var generation
        ? _keys.FindLogKey(generation) ?? throw LogStoreException.Damaged(
            $"{path} is encrypted, but {NodeKeys.FileName} in the data directory is missing or lacks its key")
        : null;
}
