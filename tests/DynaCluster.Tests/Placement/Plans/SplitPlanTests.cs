using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Plans;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Placement.Plans;

/// <summary>When groups split, and what the catalog makes of it.</summary>
public sealed class SplitPlanTests
{
    private readonly ElasticBed _bed = new(3, groups: 1);

    [Theory]
    [InlineData(3, 7, SplitMode.On, false)]
    [InlineData(3, 8, SplitMode.Size, true)]
    [InlineData(3, 99, SplitMode.Off, false)]
    [InlineData(1, 31, SplitMode.On, false)]
    [InlineData(1, 32, SplitMode.On, true)]
    public void A_group_splits_by_size(int nodes, int gibibytes, SplitMode mode, bool splits)
    {
        ElasticBed bed = new(nodes, groups: 1) { LoadOf = _ => new() { ItemBytes = gibibytes * ElasticBed.Gibibyte } };
        Assert.Equal(splits, new SplitPlan(new() { Split = mode }, bed.Time).Next(bed.Load) is not null);
    }

    [Theory]
    [InlineData(0.8, 4, 0.3, true)]
    [InlineData(0.6, 4, 0.3, false)]
    [InlineData(0.8, 2, 0.3, false)]
    [InlineData(0.8, 4, 0.9, false)]
    public void A_busy_group_splits_beside_idle_processors(double busy, uint processors, double cpu, bool splits)
    {
        _bed.LoadOf = _ => new() { Busy = busy, MedianHash = 77 };
        _bed.Adjust = status => (status.Load.Processors, status.Load.Cpu) = (processors, cpu);
        Assert.Equal(splits, AfterFiveMinutes().Next(_bed.Load) is { Hash: 77, Cause: SplitCause.Heat });
    }

    [Fact]
    public void HazardE37_A_single_hot_key_is_reported_and_not_split()
    {
        _bed.LoadOf = _ => new() { Busy = 0.9, HotHash = 77 };
        SplitPlan plan = AfterFiveMinutes();

        Assert.Null(plan.Next(_bed.Load));
        Assert.Equal(77UL, plan.HotKeys[1]);
    }

    [Fact]
    public void HazardE06_E08_A_reported_split_gives_the_child_a_range_and_nodes_before_the_catalog_records_it()
    {
        CatalogView view = new();
        GroupSplit split = _bed.Issue(1);
        view.Learn([split]);
        view.Advance(_bed.Catalog.Snapshot);

        Assert.Equal((2U, 2UL), view.Current.Map!.OwnerOf(split.Hash));
        Assert.All(split.Founders, one => Assert.Equal(one.Node, view.Current.NodesByReplica[one.Replica]));
        Assert.Single(view.Stored.Cluster.Groups);

        ClusterDefinition expected = view.Current.Cluster;
        _bed.Record(split);
        _bed.Record(split);
        view.Advance(_bed.Catalog.Snapshot with { Revision = 2 });
        Assert.Equal(expected, view.Stored.Cluster);
        Assert.Empty(view.UnrecordedSplits);
    }

    [Theory]
    [InlineData(SplitMode.On, SplitCause.Heat, 511, false)]
    [InlineData(SplitMode.On, SplitCause.Heat, 512, true)]
    [InlineData(SplitMode.Size, SplitCause.Heat, 1, true)]
    [InlineData(SplitMode.Size, SplitCause.Size, 1, false)]
    [InlineData(SplitMode.Off, SplitCause.Size, 1, true)]
    [InlineData(SplitMode.Off, default(SplitCause), 1, false)]
    public void A_waiting_split_ends_if_it_is_no_longer_allowed(SplitMode mode, SplitCause cause, int groups, bool ends)
    {
        ElasticBed bed = new(3, groups);
        SplitPlan plan = new(new() { Split = mode }, bed.Time);
        Assert.Equal(ends, plan.FindReasonToCancel(bed.Catalog.Snapshot, new() { Cause = cause }) is not null);
    }

    [Theory]
    [InlineData(511, true)]
    [InlineData(512, false)]
    public void Splits_end_at_512_groups(int groups, bool splits)
    {
        ElasticBed bed = new(3, groups) { LoadOf = _ => new() { ItemBytes = 32 * ElasticBed.Gibibyte } };

        Assert.Equal(splits, new SplitPlan(new(), bed.Time).Next(bed.Load) is not null);
        Assert.Equal(splits, bed.Change(new() { IssueSplit = new() { Parent = 1 } }).Error is null);
        ClusterTask task = new() { Kind = ClusterTaskKind.Split, Group = 1 };
        Assert.Equal(splits, bed.Change(new() { Begin = task }).Error is null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Two_splits_do_not_count_on_the_same_free_space(bool isOtherCleaning)
    {
        ElasticBed bed = new(3, groups: 2)
        {
            LoadOf = group => new() { Bytes = 8 * ElasticBed.Gibibyte, IsCleaning = isOtherCleaning && group == 2 },
            Adjust = status => status.Load.Bytes = status.Load.CapacityBytes - (10 * ElasticBed.Gibibyte),
        };
        Assert.Equal(isOtherCleaning, SplitPlan.FindObstacle(bed.Load, 1) is not null);
    }

    private SplitPlan AfterFiveMinutes()
    {
        SplitPlan plan = new(new(), _bed.Time);
        Assert.Null(plan.Next(_bed.Load));
        _bed.Time.Advance(TimeSpan.FromMinutes(5));
        return plan;
    }
}
