using DynaCluster.Node.Runs;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>Composes the detection of clones and rollbacks.</summary>
public sealed partial class ClusterNode
{
    private readonly RunGuard _guard;

    /// <summary>This node's run record, and those of its peers.</summary>
    public RunLedger Runs { get; }

    /// <summary>Null unless the node is held, or disagrees with other nodes about a run record.</summary>
    public Doubt? Doubt => _guard.Doubt;

    /// <inheritdoc cref="RunGuard.Held"/>
    public Task Held => _guard.Held;

    /// <inheritdoc cref="RunExchange.ClusterUptime"/>
    public TimeSpan ClusterUptime => _guard.Exchange.ClusterUptime;

    /// <returns>The id of the cluster that responds at a node address; null if none does.</returns>
    public async Task<string?> FindClusterAsync(string address, CancellationToken token)
    {
        try
        {
            HelloResponse hello = await _clients.To(address).IdentifyAsync(token);
            return hello.ClusterId.IsEmpty ? null : new Guid(hello.ClusterId.Span, bigEndian: true).ToString("D");
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static RunLedger OpenLedger(DiskNodeSettings settings, ILogger events)
    {
        StoredRuns? stored = RunsFile.Load(settings.Folder);
        if (stored is null)
        {
            events.RunRecordDamaged(Path.Combine(settings.Folder, RunsFile.FileName));
        }

        Action? keepingRunRecord = settings.KeepingRunRecord;
        void Save(StoredRuns runs)
        {
            if (runs.Own is not null)
            {
                keepingRunRecord?.Invoke();
                keepingRunRecord = null;
            }

            RunsFile.Save(settings.Folder, runs);
        }

        return new RunLedger(
            stored ?? new(), (ulong)settings.Random.NextInt64(1, long.MaxValue),
            runs => Task.Factory.StartNew(
                () => Save(runs), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))
        {
            HasRunBefore = File.Exists(Path.Combine(settings.Folder, RunsFile.FileName)),
        };
    }

    private RunGuard CreateGuard()
        => new(new RunParts(Identity.Cluster, _definition, Runs, _catalog, _settings.Time, _events)
        {
            Peer = _clients.To,
            Seeds = _settings.Entry.Seeds,
            Site = _settings.Site,
            Replicas = () => Host.Replicas,
            Restart = _settings.Restart,
            PlanRebuild = plan => NodeRebuild.Plan(_settings.Folder, plan),
            Failed = Fail,
        });
}
