using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Plans;

namespace DynaCluster.Tests.Placement.Rules;

public sealed class TaskRulesTests
{
    [Fact]
    public void A_new_task_drops_the_oldest_ended_one_but_not_a_drain_that_keeps_its_node_empty()
    {
        ElasticBed bed = new(nodes: 4, groups: 1);
        uint drain = bed.Begin(ClusterTaskKind.Drain, node: 4).Id;
        Assert.Null(bed.Change(new() { Update = new() { Id = drain, State = ClusterTaskState.Done } }).Error);
        uint BeginSplit()
            => bed.Change(new() { Begin = new() { Kind = ClusterTaskKind.Split, Group = 1 } }).Value.Task.Id;
        List<uint> ended = [];
        for (int count = 0; count <= TaskRules.EndedTasksMax; count++)
        {
            ended.Add(bed.Change(new() { Cancel = BeginSplit() }).Value.Task.Id);
        }

        uint running = BeginSplit();

        uint[] expected = [drain, .. ended[1..], running];
        Assert.Equal(expected, bed.Catalog.Snapshot.Cluster.Tasks.Select(static task => task.Id));
    }
}
