using DynaCluster.Node.Streams;

namespace DynaCluster.Tests.Node.Streams;

public sealed class TrimScheduleTests : IDisposable
{
    private const long Hour = TimeSpan.MillisecondsPerHour;

    private readonly ChangeLogBed _bed = new();

    public void Dispose() => _bed.Dispose();

    [Fact]
    public void A_table_with_few_changes_is_due_after_an_hour_and_an_idle_one_with_its_shard()
    {
        TrimSchedule schedule = Create([], new() { [9] = 4 * Hour });
        _bed.Change();

        Assert.Empty(Due(schedule, 0));
        Assert.Empty(Due(schedule, Hour - 1));
        Assert.Equal([ChangeLogBed.Table], Due(schedule, Hour));
        Assert.Empty(Due(schedule, (4 * Hour) - 1));
        Assert.Equal([9u], Due(schedule, 4 * Hour));
    }

    [Fact]
    public void A_table_with_many_changes_stays_due_until_its_consumers_have_them()
    {
        TrimSchedule schedule = Create([], []);
        _bed.Change(records: 4, bytes: (int)TrimSchedule.ChangeTrimBytes / 4);

        Assert.Single(Due(schedule, 0, new TrimResult(true, IsAwaited: true, long.MaxValue)));
        Assert.Single(Due(schedule, 1, new TrimResult(true, IsAwaited: false, long.MaxValue)));
        Assert.Empty(Due(schedule, 2));
    }

    [Fact]
    public void Inherited_changes_are_due_at_once_and_again_when_the_disk_is_low()
    {
        TrimSchedule schedule = Create([7], new() { [9] = Hour });

        Assert.Equal([7u], Due(schedule, 0, new TrimResult(true, IsAwaited: false, long.MaxValue)));
        Assert.Empty(Due(schedule, 1));
        Assert.Equal(7u, Assert.Single(schedule.FindDue(1, isDiskLow: true)).Table);
    }

    /// <summary>Visits the tables that are due.</summary>
    private static uint[] Due(TrimSchedule schedule, long nowMs, TrimResult? left = null)
    {
        List<TableSchedule> due = schedule.FindDue(nowMs, isDiskLow: false);
        due.ForEach(one => schedule.NoteVisit(one, left ?? new TrimResult(false, false, long.MaxValue), nowMs));
        return [.. due.Select(static one => one.Table)];
    }

    private TrimSchedule Create(uint[] withChanges, Dictionary<uint, long> shardDeadlines)
        => new(_bed.State, TimeSpan.FromHours(1), _bed.State.Tables, withChanges, shardDeadlines);
}
