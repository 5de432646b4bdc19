using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Storage.Folders;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Reports this node's address to the catalog after startup, retrying until it is recorded. Its owner starts and stops
/// it.
/// </summary>
/// <param name="self">The node's identity, including its incarnation.</param>
/// <param name="removed">Called if the catalog rejects the node, which must then stop.</param>
internal sealed class NodeAnnouncer(
    NodeDefinition self, IPartitionChannel cluster, Action<string> removed, TimeProvider time, ILogger events)
    : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<long> _heard = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _running = Task.CompletedTask;

    /// <summary>
    /// Completes when the catalog has recorded the announcement, with a revision that includes every change
    /// acknowledged before. Fails with a <see cref="MasterKeyException"/> if the cluster rejects the node's master
    /// keys, and with a <see cref="FolderRefusedException"/> if it rejects its zone.
    /// </summary>
    public Task<long> Heard => _heard.Task.OnContext();

    /// <summary>
    /// Set for --hold-level: the node announces the cluster's feature level according to this catalog.
    /// </summary>
    public CatalogView? LevelSource { get; init; }

    public void Start() => _running = RunAsync();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelOnContextAsync();
        await _running;
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        CatalogRequest request = new() { RegisterNode = new RegisterNodeChange { Node = self } };
        try
        {
            if (LevelSource is { } catalog)
            {
                request.RegisterNode.Node = new NodeDefinition(self) { Level = await FindLevelAsync(catalog) };
            }

            while (true)
            {
                CatalogResponse response = await cluster.AskAsync(request, _stop.Token);
                if (response.ErrorType.Length == 0)
                {
                    _heard.TrySetResult(response.Revision);
                    return;
                }

                if (response.ErrorType == ApiErrors.MasterKeyRejectedType)
                {
                    _heard.TrySetException(new MasterKeyException(response.ErrorMessage));
                    return;
                }

                if (response.ErrorType == ApiErrors.ZoneRejectedType)
                {
                    _heard.TrySetException(new FolderRefusedException(response.ErrorMessage));
                    return;
                }

                if (response.ErrorStatus < 500)
                {
                    events.NodeRefused(response.ErrorMessage);
                    removed(response.ErrorMessage);
                    return;
                }

                await Task.Delay(Limits.JoinPause, time, _stop.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The announcer is being disposed.
        }
    }

    /// <summary>
    /// The catalog on this node's disk may predate the last change of a feature level, so this first requests the
    /// current revision from the leader.
    /// </summary>
    private async Task<uint> FindLevelAsync(CatalogView catalog)
    {
        while (true)
        {
            CatalogResponse response = await cluster.AskAsync(
                new CatalogRequest { Refresh = new RefreshChange() }, _stop.Token);
            if (response.ErrorType.Length == 0)
            {
                await catalog.WaitForAsync(response.Revision, _stop.Token);
                return FeatureLevels.OfCluster(catalog.Current.Nodes.Values);
            }

            await Task.Delay(Limits.JoinPause, time, _stop.Token);
        }
    }
}
