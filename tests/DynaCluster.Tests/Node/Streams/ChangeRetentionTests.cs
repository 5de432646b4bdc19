using DynaCluster.Model.Changes;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Streams;
using Xunit;

namespace DynaCluster.Tests.Node.Streams;

/// <summary>How much of a change log is kept for whom.</summary>
public sealed class ChangeRetentionTests : IDisposable
{
    private readonly ChangeLogBed _bed = new();

    public void Dispose() => _bed.Dispose();

    [Fact]
    public void Nothing_is_kept_for_nobody()
    {
        long last = _bed.Change(records: 2);
        Assert.Equal(new ChangeOffset(last, 2), Kept());
    }

    [Fact]
    public void A_stream_keeps_what_is_younger_than_its_retention()
    {
        _bed.PutShard(2);
        _bed.Change(records: 3);
        _bed.Time.Advance(TimeSpan.FromHours(23));
        long young = _bed.Change(records: 2);
        _bed.Time.Advance(TimeSpan.FromHours(1));
        Assert.Equal(new ChangeOffset(young, 0), Kept());
    }

    [Theory]
    [InlineData(47, true)]
    [InlineData(49, false)]
    public void The_retention_of_the_newest_shard_keeps_the_records_and_shards_of_a_disabled_stream(
        int hours, bool isKept)
    {
        long first = _bed.Change();
        _bed.PutShard(2, end: first + 1);
        _bed.PutShard(first + 1, end: first + 2, retention: new() { Hours = 48 });
        _bed.Time.Advance(TimeSpan.FromHours(hours));

        Assert.Equal(new ChangeOffset(first, isKept ? 0u : 1u), Kept());
        Assert.Equal(isKept ? 0 : 2, _bed.Retention.ExpiredShards(ChangeLogBed.Table).Count);
    }

    [Fact]
    public void An_early_trim_keeps_the_last_day_and_all_shards()
    {
        long old = _bed.Change();
        _bed.PutShard(2, end: old + 1);
        _bed.PutShard(old + 1, retention: new() { Hours = 168 });
        _bed.Time.Advance(TimeSpan.FromHours(2));
        long young = _bed.Change();
        _bed.Time.Advance(TimeSpan.FromHours(23));

        ChangeRetention shortened = _bed.Retention.Shortened(TimeSpan.FromDays(1));
        Assert.Equal(new ChangeOffset(young, 0), shortened.FirstKept(ChangeLogBed.Table));
        Assert.Empty(shortened.ExpiredShards(ChangeLogBed.Table));
    }

    [Fact]
    public void The_first_young_change_is_found_among_many()
    {
        _bed.PutShard(2);
        for (int i = 0; i < 200; i++)
        {
            _bed.Change();
        }

        long young = _bed.Change();
        _bed.Time.Advance(TimeSpan.FromHours(24) - TimeSpan.FromMinutes(1));
        Assert.Equal(new ChangeOffset(young, 0), Kept());
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 3)]
    [InlineData(3, 5)]
    public void The_first_change_under_a_version_of_the_schema_is_found(uint version, int at)
    {
        long[] changes = [.. new uint[] { 1, 1, 1, 2, 2 }.Select(one => _bed.Change(version: one))];
        ChangeOffset expected = at < changes.Length ? new(changes[at], 0) : new(changes[^1], 1);
        Assert.Equal(expected, _bed.Retention.FirstUnder(ChangeLogBed.Table, version));
    }

    [Fact]
    public void A_stream_without_young_changes_keeps_none()
    {
        _bed.PutShard(2);
        long last = _bed.Change();
        _bed.Time.Advance(TimeSpan.FromHours(25));
        Assert.Equal(new ChangeOffset(last, 1), Kept());
    }

    [Fact]
    public void A_stream_that_ended_within_its_retention_keeps_its_changes()
    {
        _bed.PutShard(2);
        long first = _bed.Change();
        _bed.PutShard(2, end: first + 1);
        _bed.Time.Advance(TimeSpan.FromHours(23));
        Assert.Equal(new ChangeOffset(first, 0), Kept());
    }

    [Fact]
    public void A_stream_that_ended_longer_ago_keeps_nothing()
    {
        _bed.PutShard(2);
        long first = _bed.Change();
        _bed.PutShard(2, end: first + 1);
        _bed.Time.Advance(TimeSpan.FromHours(25));
        long last = _bed.Change();
        Assert.Equal(new ChangeOffset(last, 1), Kept());
    }

    [Fact]
    public void Indexes_keep_what_some_destination_has_not_confirmed()
    {
        long first = _bed.Change();
        _bed.Change();
        _bed.ConfirmedByIndexes = new ChangeOffset(first, 0);
        Assert.Equal(new ChangeOffset(first, 0), Kept());
    }

    [Fact]
    public void A_stream_keeps_what_indexes_have_confirmed()
    {
        _bed.PutShard(2);
        long first = _bed.Change();
        _bed.ConfirmedByIndexes = new ChangeOffset(first, 1);
        Assert.Equal(new ChangeOffset(first, 0), Kept());
    }

    [Fact]
    public void Shards_that_ended_longer_ago_have_passed()
    {
        _bed.PutShard(2, end: 3);
        _bed.Time.Advance(TimeSpan.FromHours(23));
        _bed.PutShard(3, end: 4);
        _bed.PutShard(4);
        _bed.Time.Advance(TimeSpan.FromHours(2));
        Assert.Single(_bed.Retention.ExpiredShards(ChangeLogBed.Table));
    }

    [Fact]
    public void Tables_with_changes_or_shards_are_found()
    {
        _bed.Change(table: 1);
        _bed.Change(table: 7);
        _bed.PutShard(2);
        Assert.Equal([1u, 7u], ChangeKeys.TablesWithChanges(_bed.State));
        Assert.Equal([ChangeLogBed.Table], _bed.Retention.ShardDeadlines(null, TimeSpan.FromHours(4)).Keys);
    }

    private ChangeOffset Kept() => _bed.Retention.FirstKept(ChangeLogBed.Table);
}
