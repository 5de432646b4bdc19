using DynaCluster.Archive.Formats;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Journals;

/// <summary>Selects the journal files that lead from a copy of a hash range to a point in time.</summary>
public static class JournalChain
{
    /// <summary>The chain starts at the copy's first marker. It ends when it is resolved past the time, and also
    /// contains every change that the copy may have seen.</summary>
    /// <param name="files">All of the group's files, oldest first.</param>
    /// <exception cref="ArchiveDamagedException">A file is missing.</exception>
    public static List<JournalName> Find(
        IReadOnlyList<JournalName> files, string directory, ArchiveRange range, ulong time)
    {
        // Two leaders can write the same interval, and a cloned data directory can add a branch for a moment. Of the
        // files that start at one marker, the one that leads furthest belongs to the cluster that kept the timeline.
        Dictionary<ulong, (JournalName File, ulong Reach)> next = [];
        foreach (JournalName file in files.Reverse())
        {
            ulong reach = Math.Max(file.To.Time, next.GetValueOrDefault(file.To.Id).Reach);
            if (reach > next.GetValueOrDefault(file.From.Id).Reach)
            {
                next[file.From.Id] = (file, reach);
            }
        }

        JournalName? link = next.Values
            .Where(one => one.File.From.Index <= range.StartIndex && range.StartIndex < one.File.To.Index)
            .OrderByDescending(static one => one.Reach).FirstOrDefault().File;
        List<JournalName> chain = [];
        for (; link is not null && chain.Count < files.Count; link = next.GetValueOrDefault(link.To.Id).File)
        {
            chain.Add(link);
            if (link.To.Resolved >= time && link.To.Index > range.EndIndex)
            {
                return chain;
            }
        }

        throw new ArchiveDamagedException(chain is [.., var last]
            ? $"The journal file after {last.Key} is missing. Put it back from a copy of the archive, or choose a "
                + $"time before {ApiErrors.TimeText(HybridTime.Milliseconds(last.To.Resolved))}."
            : $"The journal file in {directory} that contains log index {range.StartIndex:x} (hexadecimal) is "
                + "missing. Put it back from a copy of the archive, or use another backup.");
    }

    /// <summary>The groups that split off after the copy began, and whose journals are needed as well.</summary>
    /// <param name="splits">The group's splits before the end of its chain.</param>
    public static IEnumerable<ArchiveRange> ChildrenOf(ArchiveRange range, IEnumerable<JournalSplit> splits, ulong time)
        => from split in splits
           where split.Index >= range.StartIndex
               && (split.Resolved < time || range.ChildEndIndexes.ContainsKey(split.Child))
           select new ArchiveRange
           {
               Group = split.Child,
               StartIndex = split.Index,
               EndIndex = range.ChildEndIndexes.GetValueOrDefault(split.Child),
               ChildEndIndexes = { range.ChildEndIndexes },
           };
}
