using System.Runtime.CompilerServices;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Journals;

/// <summary>Reads the changes of one table in one hash range, from a copy's first marker on, in log order.</summary>
/// <param name="table">The table as the copy's manifest has it, with the generation of its recording.</param>
public sealed class JournalReader(IObjectStore store, string timeline, TableDefinition table, ArchiveRange range)
{
    /// <summary>The first read of a file fetches this much, which is all of a small file.</summary>
    private const int FirstReadBytes = 64 * 1024;

    /// <summary>Accepts a time at which the groups' clocks disagreed.</summary>
    public bool AllowsInexact { get; init; }

    /// <inheritdoc cref="Reading.PointInTime.IsLatest"/>
    public bool IsLatest { get; init; }

    /// <inheritdoc cref="Reading.PointInTime.ExactTimes"/>
    public IReadOnlyList<ulong> ExactTimes { get; init; } = [];

    /// <inheritdoc cref="Reading.PointInTime.ListsFrom"/>
    public ulong ListsFrom { get; init; }

    /// <inheritdoc cref="Reading.PointInTime.Index"/>
    public JournalIndex? Index { get; init; }

    /// <inheritdoc cref="Reading.PointInTime.IndexedBefore"/>
    public ulong IndexedBefore { get; init; }

    /// <inheritdoc cref="Reading.PointInTime.IncludesUnchanged"/>
    public bool IncludesUnchanged { get; init; }

    /// <summary>Returns at least all changes before the time, and all that the copy may contain.</summary>
    /// <param name="skipsBefore">Files that end before this time are not read.</param>
    /// <exception cref="ArchiveDamagedException">The journal does not cover the time exactly.</exception>
    public async IAsyncEnumerable<ArchiveRecord> ReadAsync(
        ulong time, ulong skipsBefore, [EnumeratorCancellation] CancellationToken token)
    {
        (JournalName[] all, List<JournalName> chain) = await FindChainAsync(time, ListsFrom, token);
        ClockFaults clock = new(all);
        if (!AllowsInexact && (clock.MayBeFromFuture(chain[^1].To)
            || (!IsLatest && clock.WasShownBefore(time, range.StartIndex, chain[^1].To))))
        {
            throw ClockWasSetBack();
        }

        CheckExactTimes(exact => clock.WasShownBefore(exact, range.StartIndex, chain[^1].To));
        long end = long.MaxValue;
        IEnumerable<JournalSplit> splits = [];
        async IAsyncEnumerable<Section> FindSectionsAsync()
        {
            await foreach ((JournalName name, byte[] start, JournalHeader header) in chain
                .Where(name => name.To.Time >= skipsBefore).ToAsyncEnumerable()
                .LoadAheadAsync(name => LoadIfNeededAsync(name, isLast: name == chain[^1], token))
                .OfType<JournalStart>())
            {
                (end, splits) = (Math.Min(end, Check(header, time)), header.Splits);
                foreach (JournalSection place in header.Sections.Where(section => section.Table == table.Id))
                {
                    yield return new Section(name, place, start, end);
                }
            }
        }

        await foreach (IEnumerable<ArchiveRecord> changes in FindSectionsAsync()
            .LoadAheadAsync(section => LoadAsync(section, time, token), static section => section.Place.Length))
        {
            foreach (ArchiveRecord change in changes)
            {
                yield return change;
            }
        }

        // A key's changes in the parent all come before those in the child.
        foreach (ArchiveRange child in JournalChain.ChildrenOf(range, splits.Where(one => one.Index < end), time))
        {
            JournalReader reader = new(store, timeline, table, child)
            {
                AllowsInexact = AllowsInexact,
                IsLatest = IsLatest,
                ExactTimes = ExactTimes,
                Index = Index,
                IndexedBefore = IndexedBefore,
                IncludesUnchanged = IncludesUnchanged,
            };
            await foreach (ArchiveRecord change in reader.ReadAsync(time, skipsBefore, token))
            {
                yield return change;
            }
        }
    }

    /// <summary>The splits of a file's group up to the end of the file.</summary>
    /// <exception cref="ArchiveDamagedException">The file is missing or damaged.</exception>
    public static async Task<IReadOnlyList<JournalSplit>> ReadSplitsAsync(
        IObjectStore store, JournalName name, CancellationToken token)
        => (await LoadStartAsync(store, name, token)).Header.Splits;

    /// <summary>Reads at least the header, and checks it.</summary>
    private static async Task<JournalStart> LoadStartAsync(
        IObjectStore store, JournalName name, CancellationToken token)
    {
        byte[]? start = await store.GetAsync(name.Key, 0, FirstReadBytes, token);
        if (start is not null && Blocks.LengthOf(start, name.Key) is var length && length > start.Length)
        {
            start = await store.GetAsync(name.Key, 0, length, token);
        }

        JournalHeader header = JournalHeader.Parser.ParseFrom(
            Blocks.Decode(start ?? throw ArchiveDamagedException.Missing(name.Key), name.Key));
        ArchiveDamagedException.CheckReader(header.MinimumReader, name.Key);
        return header.From.Id == name.From.Id && header.To.Equals(name.To)
            ? new JournalStart(name, start, header)
            : throw ArchiveDamagedException.Damaged(name.Key);
    }

    private static ArchiveDamagedException ClockWasSetBack() => new(
        "The table cannot be restored exactly to this time, because a clock was wrong and was set back. Choose an "
        + "earlier time or the latest time, or accept an inexact result with `dyna backup restore --inexact`.");

    private async Task<(JournalName[] All, List<JournalName> Chain)> FindChainAsync(
        ulong time, ulong listsFrom, CancellationToken token)
    {
        string directory = JournalName.DirectoryOf(timeline, range.Group);
        JournalName[] all = await JournalName.ListAsync(store, directory, listsFrom, token);
        try
        {
            return (all, JournalChain.Find(all, directory, range, time));
        }
        catch (ArchiveDamagedException) when (listsFrom > 0)
        {
            return await FindChainAsync(time, 0, token); // a clock was set back, or a file is really missing
        }
    }

    /// <summary>The last file is always needed, because it lists the splits. So are all files if the time must be
    /// exact, because each has inexact intervals.</summary>
    private async Task<JournalStart?> LoadIfNeededAsync(JournalName name, bool isLast, CancellationToken token)
        => Index is null || isLast || (!AllowsInexact && name.To.Time >= IndexedBefore) || ExactTimes.Count > 0
            ? await LoadStartAsync(store, name, token)
            : await Index.LoadIfNeededAsync(name, table.Id, () => LoadStartAsync(store, name, token), token);

    private void CheckExactTimes(Func<ulong, bool> isInexact)
    {
        if (ExactTimes.FirstOrDefault(isInexact) is not 0 and var time)
        {
            throw new ArchiveDamagedException(
                $"The time {ApiErrors.TimeText(HybridTime.Milliseconds(time))} is not exact, because the nodes' clocks "
                + "disagreed then. Choose a time before or after that fault.");
        }
    }

    /// <returns>The log index at which the table's recording ends, or the highest index if it continues.</returns>
    private long Check(JournalHeader header, ulong time)
    {
        CheckExactTimes(exact => header.Inexact.Any(one => one.Low < exact && exact <= one.High));
        if (!AllowsInexact && header.Inexact.FirstOrDefault(one => one.Low < time && time <= one.High) is { } inexact)
        {
            throw new ArchiveDamagedException(ApiErrors.InexactRecoveryTime(
                false, HybridTime.Milliseconds(inexact.Low), HybridTime.Milliseconds(inexact.High) + 1).Message
                + " These times come from one journal file, and other files may reject them too.");
        }

        Recording? ended = header.Ended.FirstOrDefault(
            one => one.Table == table.Id && one.Generation == table.Recording.Generation);
        return ended is not null && (ended.EndTime < time || ended.EndIndex <= range.EndIndex)
            ? throw new ArchiveDamagedException(
                $"Recording of table {table.Name} stopped at "
                + $"{ApiErrors.TimeText(HybridTime.Milliseconds(ended.EndTime))}. Choose an earlier time.")
            : ended?.EndIndex ?? long.MaxValue;
    }

    private async Task<IEnumerable<ArchiveRecord>> LoadAsync(Section section, ulong time, CancellationToken token)
    {
        (JournalName name, JournalSection place, byte[] start, long end) = section;
        string key = name.KeyOf(place.Part);
        int offset = place.Offset + (place.Part == 0 ? Blocks.LengthOf(start, key) : 0);
        ReadOnlyMemory<byte> blocks = place.Part == 0 && offset + place.Length <= start.Length
            ? start.AsMemory(offset, place.Length)
            : await store.GetAsync(key, offset, place.Length, token) ?? throw ArchiveDamagedException.Missing(key);

        // Changes outside these bounds may belong to another generation, with a gap in between.
        return blocks.Length == place.Length
            ? Blocks.Records(blocks, key).Where(change => IncludesUnchanged || !change.IsUnchanged)
                .Where(change => change.LogIndex >= range.StartIndex && change.LogIndex < end)
                .Select(change => AllowsInexact || change.Time < Math.Max(time, name.To.Time + ClockFaults.ResetLead)
                    ? change
                    : throw ClockWasSetBack()) // it is from the future, and no marker shows that
            : throw ArchiveDamagedException.Damaged(key);
    }

    /// <param name="Start">The first bytes of the file that has the header.</param>
    /// <param name="End">The log index at which the table's recording ends.</param>
    private sealed record Section(JournalName File, JournalSection Place, byte[] Start, long End);
}
