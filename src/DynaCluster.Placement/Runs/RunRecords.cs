using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Runs;

/// <summary>Compares and merges the run records of data directories. It never modifies them.</summary>
public static class RunRecords
{
    /// <summary>Whether a run record contains all that a peer has recorded. Counts are compared only within one run,
    /// so a copy cannot catch up by running longer (hazard X1).</summary>
    /// <param name="record">Null if the directory has none.</param>
    public static bool Reaches(this RunHistory? record, RunHistory recorded)
    {
        if (recorded.Runs is not [.., var seen])
        {
            return true;
        }

        return record?.Runs is [var first, ..] runs && (seen.Number < first.Number
            || runs.Any(run => run.Number == seen.Number && run.Id == seen.Id && run.Count >= seen.Count));
    }

    /// <summary>Whether two run records of one directory cannot both be true. A delayed or relayed run record is only a
    /// prefix of the current one, which is no conflict (hazard X13).</summary>
    public static bool ConflictsWith(this RunHistory one, RunHistory other)
        => !Continues(one, other) && !Continues(other, one);

    /// <summary>The periodic saves of a run, which are about its seconds.</summary>
    public static ulong Ticks(this NodeRun run) => run.Count - run.ExtraCount;

    public static RunHistory? Find(this IEnumerable<RunHistory> records, ByteString incarnation)
        => records.FirstOrDefault(record => record.Incarnation == incarnation);

    /// <summary>The directories on which two sets of run records disagree.</summary>
    public static IEnumerable<(RunHistory Mine, RunHistory Theirs)> Conflicts(
        IEnumerable<RunHistory> mine, IEnumerable<RunHistory> theirs)
        => from own in mine
           join other in theirs on own.Incarnation equals other.Incarnation
           where own.ConflictsWith(other)
           select (own, other);

    /// <summary>The later run record of each directory, ascending by node. The sets must have no conflict.</summary>
    public static RunHistory[] Merge(IEnumerable<RunHistory> mine, IEnumerable<RunHistory> theirs) =>
    [
        .. mine.Concat(theirs).GroupBy(static record => record.Incarnation)
            .Select(static same => same.Aggregate(static (known, next) => Continues(known, next) ? known : next))
            .OrderBy(static record => record.Node),
    ];

    private static bool Continues(RunHistory later, RunHistory earlier)
        => later.Era >= earlier.Era && later.Reaches(earlier);
}
