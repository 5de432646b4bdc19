namespace DynaCluster.Storage.Folders;

/// <summary>
/// Identifies the replica whose state a directory holds. All three values are written when the directory is created and
/// checked when it is opened.
/// </summary>
/// <param name="Cluster">The cluster's id, which contains no whitespace.</param>
/// <param name="Replica">The replica's id, which the catalog issues and never reuses.</param>
public sealed record GroupIdentity(string Cluster, uint Group, ulong Replica);
