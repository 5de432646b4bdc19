using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Driving;

/// <summary>What jobs need from the node that runs them.</summary>
public interface IJobHost
{
    /// <summary>For how long some process of the cluster has always been running.</summary>
    TimeSpan ClusterUptime { get; }

    /// <returns>The id of the cluster that responds at a node address; null if none does.</returns>
    Task<string?> FindClusterAsync(string address, CancellationToken token);

    /// <summary>Waits until this many more bytes may be copied.</summary>
    ValueTask ThrottleAsync(int bytes, CancellationToken token);

    /// <summary>Waits while the node is close to being overloaded.</summary>
    ValueTask WaitWhileStrainedAsync(CancellationToken token);

    /// <summary>The identities with their secrets, for an encrypted archive.</summary>
    IdentityExport ExportIdentities();

    /// <returns>An error if the identities were not stored.</returns>
    Task<Outcome<AccessChangeResponse>> ImportIdentitiesAsync(
        IdentityExport identities, RequestOrigin? origin, CancellationToken token);
}
