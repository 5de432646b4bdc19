using DynaCluster.Node.Control;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Plans;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Placement.Plans;

/// <summary>Balancing, draining and the replacement of nodes.</summary>
public sealed class MovePlanTests(ITestOutputHelper output)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(15);

    [Theory(Explicit = true)]
    [Trait("Suite", "properties")]
    [InlineData(3)]
    [InlineData(30)]
    [InlineData(57)]
    public void Growth_to_60_nodes_with_128_groups_converges_and_moves_little_more_than_the_minimum(int nodes)
    {
        ElasticBed bed = new(3, groups: 128)
        {
            LoadOf = group
                => new() { Bytes = group == 0 ? 0 : (400 + (group * 7919 % 400)) * ElasticBed.Gibibyte / 100 },
        };
        bed.Grow(nodes);
        bed.Converge();
        bed.Grow(60);
        long[] before = bed.BytesByNode();

        double ratio = bed.Converge() / before.Sum(bytes => Math.Max(0, bytes - before.Average()));

        long[] after = bed.BytesByNode();
        output.WriteLine($"moved {ratio:F2} x the minimum; the fullest node has {after.Max() / after.Average():F2} x");
        Assert.InRange(ratio, 0.5, 1.5);
        Assert.InRange(after.Max() - after.Min(), 0, 8 * ElasticBed.Gibibyte); // one group
    }

    [Fact]
    public void Busy_groups_are_spread_even_if_the_bytes_are_even()
    {
        ElasticBed bed = new(6, groups: 7);
        uint[] busy = [.. bed.Load.GroupsOn(1).Select(one => one.Group).TakeLast(2)];
        bed.LoadOf = group => new() { Bytes = ElasticBed.Gibibyte, Processors = busy.Contains(group) ? 3 : 0 };

        bed.Converge();

        Assert.Single(bed.Load.GroupsOn(1), one => busy.Contains(one.Group));
    }

    [Fact]
    public void A_node_receives_one_copy_at_a_time()
    {
        ElasticBed bed = new(3, groups: 12);
        bed.Grow(4);
        Assert.Single(bed.BeginMoves());
    }

    [Fact]
    public void A_full_or_busy_node_gets_nothing()
    {
        ElasticBed bed = new(3, groups: 12);
        bed.Grow(4);
        bed.Adjust = status => status.Load.Cpu = 0.9;
        Assert.Empty(bed.BeginMoves());

        bed.Adjust = status => status.Load.CapacityBytes = ElasticBed.Gibibyte;
        Assert.Empty(bed.BeginMoves());
    }

    [Fact]
    public void A_replacement_takes_all_replicas_and_cancelling_lets_the_old_node_fill_again()
    {
        ElasticBed bed = new(6, groups: 11);
        bed.Grow(7);
        ClusterTask task = bed.Begin(ClusterTaskKind.Replace, 1, replacement: 7);
        bed.Converge();
        Assert.Equal([0, 6, 6], new ulong[] { 1, 4, 7 }.Select(node => bed.Load.GroupsOn(node).Count()));

        bed.Change(new() { Update = new() { Id = task.Id, State = ClusterTaskState.Done } });
        Assert.Null(bed.Change(new() { Cancel = task.Id }).Error);
        bed.Converge();
        Assert.Equal(4, bed.Load.GroupsOn(1).Count());
    }

    [Fact]
    public void The_last_node_of_a_zone_cannot_be_drained() => Assert.Contains(
        "add a storage node in b", DrainChecks.FindObstacle(new ElasticBed(4, 2).Load, 2, 0), StringComparison.Ordinal);

    [Fact]
    public void HazardE27_A_drain_ends_only_when_the_node_reports_that_it_is_empty()
    {
        ElasticBed bed = new(4, groups: 3);
        ClusterTask task = bed.Begin(ClusterTaskKind.Drain, 4);
        bed.Converge();
        Assert.Equal(ClusterTaskState.Done, TaskDriver.ProgressOfEvacuation(bed.Load, task).Item1);

        bed.Adjust = status => status.Replicas.Add(new ReplicaState { Group = 99 });
        Assert.Equal(ClusterTaskState.Running, TaskDriver.ProgressOfEvacuation(bed.Load, task).Item1);
    }

    [Fact]
    public void A_dead_node_is_replaced_and_declines_leadership_for_longer_after_each_return()
    {
        ElasticBed bed = new(6, groups: 3) { Down = { 4 } };
        Assert.Equal(4UL, Miss(bed));
        foreach (int minutes in (int[])[1, 2, 4])
        {
            bed.Begin(ClusterTaskKind.Repair, 4);
            bed.Converge();
            bed.Change(new() { ReturnedNode = 4 });

            Assert.Empty(bed.Load.GroupsOn(4));
            NodeDefinition node = bed.Catalog.Snapshot.Nodes[4];
            Assert.True(node.DeclinesLeadership(bed.Time.GetUtcNow().AddMinutes(minutes - 0.1)));
            Assert.False(node.DeclinesLeadership(bed.Time.GetUtcNow().AddMinutes(minutes)));
        }
    }

    [Fact]
    public void HazardE28_A_node_that_others_still_hear_is_not_replaced()
        => Assert.Equal(0UL, Miss(new(6, groups: 3) { Down = { 4 }, Adjust = status => status.UnreachableMs.Clear() }));

    [Fact]
    public void HazardE28_A_zone_that_leaves_and_returns_node_by_node_moves_nothing()
    {
        ElasticBed bed = new(6, groups: 7) { Down = { 3, 6 } };
        AbsencePlan plan = new(s_patience, bed.Time);
        Assert.Equal(0UL, Miss(bed, plan));
        Assert.Empty(bed.BeginMoves());

        bed.Down.Remove(3);
        Assert.Equal(0UL, plan.Next(bed.Load));
        Assert.Empty(bed.BeginMoves());
    }

    [Fact]
    public void HazardE29_No_move_begins_while_another_replica_of_its_group_is_unreachable()
    {
        ElasticBed bed = new(4, groups: 3) { Down = { 2 } };
        bed.Begin(ClusterTaskKind.Drain, 4);
        Assert.Empty(bed.BeginMoves());
    }

    [Fact]
    public void HazardE41_A_parent_moves_only_when_a_majority_has_its_child()
    {
        ElasticBed bed = new(3, groups: 1);
        bed.Record(bed.Issue(1));
        bed.Grow(4);
        bed.Begin(ClusterTaskKind.Drain, 1);
        bed.Adjust = status => status.Replicas.Remove(
            status.Replicas.FirstOrDefault(one => one.Group == 2 && status.Node != 1) ?? new());
        bed.Converge();
        Assert.Equal([1U, 2U], bed.Load.GroupsOn(1).Select(one => one.Group));

        bed.Adjust = _ => { };
        bed.Converge();
        Assert.Empty(bed.Load.GroupsOn(1));
    }

    [Fact]
    public void HazardE30_A_paused_replica_that_cannot_finish_its_split_does_not_stop_balancing()
    {
        ElasticBed bed = new(3, groups: 2);
        bed.Adjust = status => status.Replicas.ToList()
            .ForEach(one => one.Load.IsCleaning = status.Load.DiskCritical = status.Node == 1);
        bed.Grow(4);
        Assert.NotEmpty(bed.BeginMoves());
    }

    [Fact]
    public void HazardE46_A_draining_node_stays_a_member_and_keeps_draining_after_a_restart()
    {
        ElasticBed bed = new(4, groups: 1);
        bed.Begin(ClusterTaskKind.Drain, 4);
        bed.Grow(4);

        Assert.True(bed.Catalog.Snapshot.Nodes[4] is { State: NodeState.Active, Evacuation: Evacuation.Draining });
    }

    [Fact]
    public void HazardE50_A_drain_names_the_only_archive_and_a_running_import()
    {
        CatalogSnapshot catalog = new ElasticBed(4, groups: 1).Catalog.Snapshot with
        {
            Recovery = new() { ArchiveId = 5, Reports = { new ArchiveReport { Node = 1, ArchiveId = 5 } } },
            Imports = [new ImportJob { TableName = "songs", Bucket = new() { Node = 1 } }],
        };

        Assert.Equal(
            ["the only archive of backups", "the running import into songs"], DrainChecks.LocalFiles(catalog, 1));
        Assert.Empty(DrainChecks.LocalFiles(catalog, 4));
    }

    [Fact]
    public void An_automatic_repair_stops_before_it_overfills_the_other_node_of_the_zone()
    {
        ElasticBed bed = new(6, groups: 11)
        {
            Down = { 4 },
            LoadOf = _ => new() { Bytes = 180 * ElasticBed.Gibibyte },
        };
        ClusterTask task = bed.Begin(ClusterTaskKind.Repair, 4);
        bed.Converge();

        Assert.InRange(bed.Load.DiskShareOf(1), 0.7, ClusterLoad.HighShare);
        Assert.Contains("add a node", TaskDriver.ProgressOfEvacuation(bed.Load, task).Item2, StringComparison.Ordinal);
    }

    private static ulong Miss(ElasticBed bed, AbsencePlan? plan = null)
    {
        plan ??= new(s_patience, bed.Time);
        Assert.Equal(0UL, plan.Next(bed.Load));
        bed.Time.Advance(s_patience);
        return plan.Next(bed.Load);
    }
}
