using System.Globalization;
using DynaCluster.Archive.Stores;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Journals;

/// <summary>
/// The name of a journal file, which holds both of its markers. A listing is therefore enough to check that the files
/// follow each other without a gap. Names sort by time.
/// </summary>
/// <param name="Key">The file's key in the archive.</param>
/// <param name="From">Only the index and the id are set.</param>
public sealed record JournalName(string Key, JournalMarker From, JournalMarker To)
{
    public static string DirectoryOf(string timeline, uint group) => $"{timeline}/journal/{group}";

    public static JournalName Create(string directory, JournalMarker from, JournalMarker to, Random random) => new(
        $"{directory}/{to.Time:x16}-{from.Index:x}-{from.Id:x}-{to.Index:x}-{to.Id:x}-{to.Resolved:x}"
            + $"-{random.Next():x}",
        from,
        to);

    /// <returns>Null if the name is not that of a journal file. The further parts of a file have other names.</returns>
    public static JournalName? Parse(string directory, string name)
    {
        string[] texts = name.Split('-');
        ulong[] fields = new ulong[texts.Length];
        for (int at = 0; at < texts.Length; at++)
        {
            if (!ulong.TryParse(texts[at], NumberStyles.AllowHexSpecifier, provider: null, out fields[at]))
            {
                return null;
            }
        }

        return fields is [var time, <= long.MaxValue, var fromId, <= long.MaxValue, var toId, var resolved, _]
            ? new JournalName(
                $"{directory}/{name}",
                new JournalMarker { Index = (long)fields[1], Id = fromId },
                new JournalMarker { Index = (long)fields[3], Id = toId, Time = time, Resolved = resolved })
            : null;
    }

    /// <summary>Lists a group's journal files, oldest first.</summary>
    public static Task<JournalName[]> ListAsync(IObjectStore store, string directory, CancellationToken token)
        => ListAsync(store, directory, 0, token);

    /// <summary>Lists the files whose end marker has at least this time.</summary>
    public static async Task<JournalName[]> ListAsync(
        IObjectStore store, string directory, ulong time, CancellationToken token) =>
    [
        .. (await store.ListAfterAsync(directory, time == 0 ? "" : $"{time:x16}", token))
            .Select(name => Parse(directory, name)).OfType<JournalName>(),
    ];

    /// <param name="part">0 for the file itself.</param>
    public string KeyOf(uint part) => part == 0 ? Key : $"{Key}.{part}";
}
