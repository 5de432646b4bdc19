using DynaCluster.Model.Errors;
using DynaCluster.Model.Topology;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Placement.Rules;

/// <summary>The catalog's rules for the tasks that change nodes, groups and replicas.</summary>
public sealed class TaskRules(CatalogEdit edit, DateTimeOffset now)
{
    /// <summary>The number of finished tasks that the catalog keeps.</summary>
    public const int EndedTasksMax = 32;

    /// <summary>The <see cref="ClusterTask.StartedBy"/> of a task that no operator has requested.</summary>
    public const string Automatic = "cluster";

    private const int DoublingsMax = 6;
    private readonly ClusterDefinition _cluster = edit.FindCluster()!; // it is defined before any change
    private readonly List<NodeDefinition> _nodes = edit.ReadNodes();

    public Outcome<CatalogResponse> Apply(TopologyChange change) => change.ChangeCase switch
    {
        TopologyChange.ChangeOneofCase.IssueSplit => SplitRules.Issue(edit, change.IssueSplit),
        TopologyChange.ChangeOneofCase.Begin => Begin(change.Begin.Clone()),
        TopologyChange.ChangeOneofCase.Update => Update(change.Update),
        TopologyChange.ChangeOneofCase.Cancel => Cancel(change.Cancel),
        _ => NoteReturn(change.ReturnedNode),
    };

    private Outcome<CatalogResponse> Begin(ClusterTask task)
    {
        if (_cluster.Tasks.FirstOrDefault(one => IsInForce(one) && (one.Node, one.Group) == (task.Node, task.Group))
            is { } other)
        {
            if ((other.Kind, other.Replacement) == (task.Kind, task.Replacement)
                && (task.Hash == 0 || task.Hash == other.Hash)
                && (task.Kind != ClusterTaskKind.Replicas || task.Replicas == other.Replicas))
            {
                return new CatalogResponse { Task = other };
            }

            if (other.Kind is not (ClusterTaskKind.Repair or ClusterTaskKind.Replicas))
            {
                return ApiErrors.TaskRejected(
                    $"This conflicts with task {other.Id}. Run `dyna task cancel {other.Id}` first.");
            }

            End(other, ClusterTaskState.Cancelled, "an operator took over");
        }

        ApiError? error = task.Kind switch
        {
            ClusterTaskKind.Split => BeginSplit(task),
            ClusterTaskKind.Replicas => SetReplicas(task.Replicas),
            _ => Evacuate(task),
        };
        if (error is not null)
        {
            return error;
        }

        (task.Id, task.StartedAtMs) = ((_cluster.Tasks.LastOrDefault()?.Id ?? 0) + 1, now.ToUnixTimeMilliseconds());
        foreach (ClusterTask old in
            _cluster.Tasks.Where(one => !IsInForce(one)).SkipLast(EndedTasksMax).ToArray())
        {
            _cluster.Tasks.Remove(old);
        }

        _cluster.Tasks.Add(task);
        return Store(task);
    }

    private ApiError? BeginSplit(ClusterTask task)
    {
        PartitionMap map = SplitFacts.MapOf(_cluster);
        task.RangeEpoch = map.EpochOf(task.Group);
        return map.Find(task.Group) is not var (low, high)
            ? ApiErrors.TaskRejected($"There is no data group {task.Group}. `dyna status` lists the groups.")
            : low == high ? ApiErrors.TaskRejected($"Group {task.Group} owns a single hash, and cannot split.")
            : task.Hash != 0 && (task.Hash <= low || task.Hash > high)
                ? ApiErrors.TaskRejected($"Group {task.Group} can split at a hash from {low + 1:x16} to {high:x16}.")
            : SplitRules.CheckCount(_cluster);
    }

    private ApiError? SetReplicas(uint replicas)
    {
        _cluster.Replicas = replicas;
        return replicas is ZoneRule.Three or ZoneRule.Five
            ? null
            : ApiErrors.TaskRejected($"A group cannot have {replicas} replicas. Specify 3 or 5.");
    }

    private ApiError? Evacuate(ClusterTask task)
    {
        if (NodeOf(task.Node) is not { State: NodeState.Active, Storage: true } node)
        {
            return ApiErrors.TaskRejected($"There is no storage node {task.Node}. `dyna status` lists the nodes.");
        }

        task.Replicas = (uint)NodeRules.CountReplicas(edit, node.Id);
        Set(node, task.Kind == ClusterTaskKind.Repair ? Evacuation.Away : Evacuation.Draining, task.Replacement);
        return null;
    }

    private CatalogResponse Update(ClusterTask update)
    {
        if (_cluster.Tasks.FirstOrDefault(one => one.Id == update.Id) is not { State: ClusterTaskState.Running } task)
        {
            return new CatalogResponse();
        }

        task.Note = update.Note;
        if (update.State != ClusterTaskState.Running)
        {
            End(task, update.State, update.Note);
        }

        return Store(task);
    }

    private Outcome<CatalogResponse> Cancel(uint id)
    {
        if (_cluster.Tasks.FirstOrDefault(one => one.Id == id) is not { } task)
        {
            return ApiErrors.TaskRejected($"There is no task {id}. `dyna task` lists the tasks.");
        }

        if (task.State == ClusterTaskState.Cancelled)
        {
            return new CatalogResponse { Task = task };
        }

        if (task.Kind == ClusterTaskKind.Replicas)
        {
            return ApiErrors.TaskRejected($"Task {id} cannot be cancelled. Run `dyna cluster replicas` with 3 or 5.");
        }

        if (!IsInForce(task) || task.Child != 0)
        {
            return ApiErrors.TaskRejected($"Task {id} has already taken effect, and cannot be undone.");
        }

        if (NodeOf(task.Node) is { } node)
        {
            Set(node, Evacuation.None, 0);
        }

        (task.State, task.EndedAtMs, task.Note) = (ClusterTaskState.Cancelled, now.ToUnixTimeMilliseconds(), "");
        return Store(task);
    }

    /// <summary>The node declines leadership for a minute, and for twice as long after each further return.</summary>
    private CatalogResponse NoteReturn(ulong id)
    {
        if (NodeOf(id) is not { Evacuation: Evacuation.Away } node)
        {
            return new CatalogResponse();
        }

        Set(node, Evacuation.None, 0);
        int minutes = 1 << (int)Math.Min(node.Standing.Returns++, DoublingsMax);
        node.Standing.LeadsFromMs = now.AddMinutes(minutes).ToUnixTimeMilliseconds();
        ClusterTask task = _cluster.Tasks.Last(one => one.Node == id);
        End(task, ClusterTaskState.Cancelled, "the node returned");
        return Store(task);
    }

    /// <summary>A finished evacuation keeps its node empty until the task is cancelled or the node removed.</summary>
    private bool IsInForce(ClusterTask task) => task.State == ClusterTaskState.Running
        || (NodeOf(task.Node) is { State: NodeState.Active, Evacuation: not Evacuation.None }
            && _cluster.Tasks.Last(one => one.Node == task.Node).Id == task.Id);

    private static void Set(NodeDefinition node, Evacuation evacuation, ulong replacement)
        => node.Standing = new(node.Standing ?? new()) { Evacuation = evacuation, Replacement = replacement };

    private void End(ClusterTask task, ClusterTaskState state, string note)
    {
        if (task.State == ClusterTaskState.Running)
        {
            (task.State, task.EndedAtMs, task.Note) = (state, now.ToUnixTimeMilliseconds(), note);
        }
    }

    private NodeDefinition? NodeOf(ulong id) => _nodes.Find(node => node.Id == id);

    private CatalogResponse Store(ClusterTask task)
    {
        edit.Define(_cluster);
        edit.Store(_nodes);
        return new CatalogResponse { Task = task };
    }
}
