using DynaCluster.Model.Encryption;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Salvage;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Server.Logging;
using DynaCluster.Server.Options;

namespace DynaCluster.Server.Folders;

/// <summary>Keeps a restart from silently changing the ARNs, and stores the node's region, account and zone. The
/// catalog checks a change of the zone.</summary>
internal sealed class SiteGuard(ServerOptions options, ILogger log)
{
    private readonly NodeSite _wanted =
        new(options.Region, options.Account, options.Zone) { Stretch = string.Join(',', options.Stretch) };

    private NodeSite? _stored = NodeSite.Find(options.Data);

    /// <summary>Call this with the directory locked, before any replica runs with the new values.</summary>
    /// <exception cref="StartRefusedException">Something depends on the stored region or account.</exception>
    public void Check(MasterKeys master, CancellationToken token) => Check(() => ReadCatalog(master, token));

    /// <param name="readCatalog">Called only if the region or the account changes.</param>
    /// <inheritdoc cref="Check(MasterKeys, CancellationToken)" path="/exception"/>
    public void Check(Func<CatalogSnapshot?> readCatalog)
    {
        if ((_stored?.Stretch ?? "") is var stretch && stretch != _wanted.Stretch
            && NodeIdentity.Find(options.Data) is not null)
        {
            throw StartRefusedException.CannotStart(
                $"This node was created {(stretch.Length > 0 ? $"with --stretch {stretch}" : "without --stretch")}, "
                + $"and that cannot change.{Environment.NewLine}Remove --stretch, or use an empty data directory.");
        }

        if (options is { IsStorage: true, Join.Count: > 0, HasZone: false } && NodeIdentity.Find(options.Data) is null)
        {
            throw StartRefusedException.WrongOptions(
                "A storage node that joins a cluster needs --zone, because a cluster with fewer than three zones keeps "
                + $"only one copy of its data.{Environment.NewLine}Add --zone with a name such as a, b or c. A node "
                + "that was started without the option is in zone-1.");
        }

        if (_stored is not { } stored || (stored.Region, stored.Account) == (_wanted.Region, _wanted.Account)
            || readCatalog() is not { } catalog)
        {
            return;
        }

        // A node may always return to the values that the cluster was created with.
        bool IsAllowed(string wanted, string before, string created) => wanted == before || wanted == created;
        if (FindDependent(catalog) is { } dependent
            && !(IsAllowed(_wanted.Region, stored.Region, catalog.Cluster.Region)
                && IsAllowed(_wanted.Account, stored.Account, catalog.Cluster.Account)))
        {
            throw StartRefusedException.CannotStart(
                $"This node has region {stored.Region} and account {stored.Account}. They cannot change to "
                + $"{_wanted.Region} and {_wanted.Account}, because the cluster has {dependent}.{Environment.NewLine}"
                + "Remove --region and --account, or restore the tables into a new cluster that has the new values.");
        }
    }

    /// <summary>A new node stores its values at once, so that they survive a start that is interrupted.</summary>
    public void NoteIdentified(bool isNew)
    {
        if (isNew)
        {
            (_stored = _wanted).Save(options.Data);
        }
    }

    /// <summary>Call this when the catalog has accepted the node, and before it serves requests.</summary>
    public void NoteStarted(ClusterDefinition cluster)
    {
        if (_stored is { } stored && (stored.Region, stored.Account) != (_wanted.Region, _wanted.Account))
        {
            log.ArnsChanged(stored.Region, stored.Account, _wanted.Region, _wanted.Account);
        }

        if ((cluster.Region, cluster.Account) != (_wanted.Region, _wanted.Account))
        {
            log.ArnsDiffer(_wanted.Region, _wanted.Account, cluster.Region, cluster.Account);
        }

        try
        {
            if (_stored != _wanted)
            {
                _wanted.Save(options.Data);
            }
        }
        catch (IOException) when (_stored is null)
        {
            // A full disk must not prevent the first start after an upgrade. The next start stores the values.
        }
    }

    private static string? FindDependent(CatalogSnapshot catalog)
        => catalog.Nodes.Values.Count(static node => node.State != NodeState.Removed) > 1 ? "other nodes"
            : catalog.Regions.Count > 0 ? "been connected to other regions"
            : Enum.GetValues<AccessKind>().Any(kind => catalog.Access.Of(kind).Any()) ? "policies"
            : null;

    /// <summary>The copies go into the data directory, because a container may have no other writable one.</summary>
    private CatalogSnapshot? ReadCatalog(MasterKeys master, CancellationToken token)
    {
        DirectoryInfo scratch = Directory.CreateDirectory(Path.Combine(options.Data, "site.tmp"));
        scratch.Delete(recursive: true); // an interrupted start may have left copies
        scratch.Create();
        try
        {
            using StoppedCluster stopped = new([options.Data], scratch.FullName, master, TimeProvider.System, token);
            return stopped.Catalog;
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }
}
