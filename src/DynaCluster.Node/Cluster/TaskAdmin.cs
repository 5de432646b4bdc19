using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Plans;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Node.Cluster;

/// <summary>Checks an operator's request for a task against the present state of the cluster, and submits it.</summary>
internal sealed class TaskAdmin(AdminServiceParts parts, RequestOrigin? origin)
{
    private string Caller => origin?.Arn is { Length: > 0 } caller ? caller : "operator";

    public async Task<TaskResponse> BeginAsync(BeginTaskRequest request, CancellationToken token)
    {
        if (request.Task is { Kind: ClusterTaskKind.Replicas, Node: 0, Replacement: 0, Group: 0, Hash: 0 } resize)
        {
            return await BeginResizeAsync(resize.Replicas, token);
        }

        if (request.Task is not (({ Kind: ClusterTaskKind.Split, Node: 0, Replacement: 0 }
            or { Kind: ClusterTaskKind.Drain, Group: 0, Hash: 0, Replacement: 0 }
            or { Kind: ClusterTaskKind.Replace, Group: 0, Hash: 0, Replacement: > 0 }) and var requested))
        {
            return new() { Refusal = "Name a group to split, a node to drain, or a node and its replacement." };
        }

        if (requested.Node != 0 && await FindObstacleAsync(requested, request.Force, token) is { } obstacle)
        {
            string action = requested.Replacement == 0 ? "drained" : "replaced";
            return new() { Refusal = $"Node {requested.Node} cannot be {action}: {obstacle}." };
        }

        ClusterTask task = new()
        {
            Kind = requested.Kind,
            Node = requested.Node,
            Replacement = requested.Replacement,
            Group = requested.Group,
            Hash = requested.Hash,
            StartedBy = Caller,
        };
        return await ChangeAsync(new TopologyChange { Begin = task }, token);
    }

    public async Task<TaskResponse> ChangeAsync(TopologyChange change, CancellationToken token)
    {
        CatalogResponse response = await parts.ChangeCatalogAsync(new() { Topology = change, Origin = origin }, token);
        await parts.View.WaitForAsync(response.Revision, token);
        return new() { Refusal = response.ErrorMessage, Task = response.Task };
    }

    private async Task<TaskResponse> BeginResizeAsync(uint replicas, CancellationToken token)
    {
        ClusterLoad load = await SurveyAsync(token);
        bool isRunning = load.Target == replicas && load.Catalog.Cluster.Tasks
            .Any(static one => one is { Kind: ClusterTaskKind.Replicas, State: ClusterTaskState.Running });
        if (replicas is ZoneRule.Three or ZoneRule.Five && !isRunning
            && ResizePlan.FindObstacle(load, (int)replicas) is { } obstacle)
        {
            return new() { Refusal = $"The groups cannot change to {replicas} replicas: {obstacle}." };
        }

        ClusterTask task = new() { Kind = ClusterTaskKind.Replicas, Replicas = replicas, StartedBy = Caller };
        return await ChangeAsync(new TopologyChange { Begin = task }, token);
    }

    private async Task<ClusterLoad> SurveyAsync(CancellationToken token)
    {
        CatalogResponse latest = await parts.ChangeCatalogAsync(new() { Refresh = new() }, token);
        await parts.View.WaitForAsync(latest.Revision, token);
        CatalogSnapshot catalog = parts.View.Current;
        NodeQueries questions = new(parts.Identity, catalog, parts.Clients);
        return new ClusterLoad(catalog, await questions.StatusesAsync(token));
    }

    private async Task<string?> FindObstacleAsync(ClusterTask task, bool isForced, CancellationToken token)
    {
        ClusterLoad load = await SurveyAsync(token);
        CatalogSnapshot catalog = load.Catalog;
        if (task.Replacement != 0 && (task.Replacement == task.Node
            || catalog.Nodes.GetValueOrDefault(task.Replacement) is not { TakesReplicas: true }))
        {
            return $"node {task.Replacement} is not another active storage node; `dyna status` lists the nodes";
        }

        return DrainChecks.FindObstacle(load, task.Node, task.Replacement)
            ?? (!isForced && DrainChecks.LocalFiles(catalog, task.Node).ToArray() is [_, ..] files
                ? $"it has {string.Join(" and ", files)}, which a drain does not move; add --force to drain it anyway"
                : null);
    }
}
