using System.Buffers.Binary;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>
/// The latest jobs that a replica of the catalog has seen end or be deleted. With them, a list of all jobs can be
/// brought up to date without reading it again. Immutable.
/// </summary>
public sealed class JobChanges
{
    private const int LatestMax = 256;

    private readonly object _replica;
    private readonly long _count;
    private readonly (JobId Id, Job? Summary)[] _latest;

    internal JobChanges()
        : this(new object(), 0, [])
    {
    }

    private JobChanges(object replica, long count, (JobId, Job?)[] latest)
        => (_replica, _count, _latest) = (replica, count, latest);

    /// <summary>A job without its parts, and with only the id and name of its table, and the recovery window
    /// if the table was deleted.</summary>
    public static Job Summarize(Job job)
    {
        Job summary = new(job) { Table = new() { Id = job.Table?.Id ?? 0, Name = job.Table?.Name ?? "" } };
        if (job is { Backup.IsSystem: true, Table: { } table })
        {
            summary.Table.RecoveryWindow = table.RecoveryWindow;
            summary.Table.RecoveryPeriodDays = table.RecoveryPeriodDays;
        }

        summary.Parts.Clear();
        summary.FullParts.Clear();
        return summary;
    }

    /// <returns>The changes in order, with null for a deleted job. Null if they are not all known.</returns>
    public IEnumerable<(JobId Id, Job? Summary)>? Since(JobChanges? earlier)
        => earlier?._replica == _replica && _count - earlier._count is >= 0 and var count && count <= _latest.Length
            ? _latest.TakeLast((int)count)
            : null;

    /// <param name="job">Null if the record was deleted.</param>
    internal JobChanges With(ReadOnlySpan<byte> key, Job? job)
    {
        JobId id = new()
        {
            Kind = (JobKind)key[1],
            CreatedAtMs = BinaryPrimitives.ReadInt64BigEndian(key[2..]),
            Number = BinaryPrimitives.ReadUInt32BigEndian(key[(2 + sizeof(long))..]),
        };
        Job? summary = job is null ? null : Summarize(job);
        return new(_replica, _count + 1, [.. _latest.TakeLast(LatestMax - 1), (id, summary)]);
    }
}
