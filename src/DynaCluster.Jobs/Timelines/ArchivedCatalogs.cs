using System.Security.Cryptography;
using System.Text;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Driving;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Jobs.Timelines;

/// <summary>The content of the catalog files, from which a lost cluster is restored.</summary>
internal static class ArchivedCatalogs
{
    public static bool Differ(CatalogSnapshot one, CatalogSnapshot other)
        => (one.Tables != other.Tables && !one.Tables.SequenceEqual(other.Tables)) || one.Access != other.Access
            || one.Identities.Revision != other.Identities.Revision
            || one.Cluster.Encryption?.Generation != other.Cluster.Encryption?.Generation
            || one.Cluster.Throughput != other.Cluster.Throughput || one.Cluster.Replicas != other.Cluster.Replicas
            || !Equals(one.Cluster.DefaultProtection, other.Cluster.DefaultProtection)
            || !one.Regions.SequenceEqual(other.Regions)
            || (one.Streams != other.Streams && !one.Streams.SequenceEqual(other.Streams));

    public static async Task<ArchivedCatalog> CreateAsync(
        JobContext context, CatalogSnapshot catalog, CancellationToken token)
    {
        long nowMs = context.NowMs;
        IdentityExport? identities =
            context.Store is EncryptedStore { Encrypts: true } ? context.Host.ExportIdentities() : null;
        List<Job> backups = await context.Summaries.ListAsync(JobKind.Backup, token);
        ArchivedCatalog content = WithoutTables(catalog, nowMs, backups);
        content.Identities = identities;
        content.Tables.Add(catalog.UserTables().ExceptBy(
            catalog.AwaitingSystemBackup().Select(static table => table.Id), static table => table.Id));
        content.Tables.Add(catalog.AwaitingSystemBackup());
        return content;
    }

    /// <exception cref="ArchiveDamagedException">The file is missing, damaged or too new.</exception>
    public static async Task<ArchivedCatalog> ReadAsync(IObjectStore store, string file, CancellationToken token)
    {
        byte[] content = await store.GetAsync(file, token) ?? throw ArchiveDamagedException.Missing(file);
        ArchivedCatalog catalog = ArchivedCatalog.Parser.ParseFrom(Blocks.Decode(content, file));
        ArchiveDamagedException.CheckReader(catalog.MinimumReader, file);
        return catalog;
    }

    /// <summary>The caller adds the tables and, for an encrypted file, the identities.</summary>
    public static ArchivedCatalog WithoutTables(CatalogSnapshot catalog, long nowMs, List<Job> backups) => new()
    {
        Format = ArchiveIdentity.Format,
        MinimumReader = ArchiveIdentity.Format,
        Cluster = catalog.Cluster,
        WrittenAtMs = nowMs,
        ResourcePolicies =
        {
            catalog.Access.Of(AccessKind.TablePolicy), catalog.Access.Of(AccessKind.StreamPolicy),
            catalog.Access.Of(AccessKind.DeletedTable),
        },
        Inventory = InventoryOf(catalog, backups),
    };

    /// <summary>The deleted tables that exist only as a base copy and a journal so far.</summary>
    public static IEnumerable<TableDefinition> AwaitingSystemBackup(this CatalogSnapshot catalog) => catalog.Jobs
        .Where(static job => job is { Backup.IsSystem: true, Phase: JobPhase.Running }).Select(static job => job.Table);

    /// <summary>The users, groups, roles, policies, networks and providers.</summary>
    public static IEnumerable<AccessRecord> IdentitiesOf(CatalogSnapshot catalog) => catalog.Identities.Users
        .Select(user => catalog.Access.Find(AccessKind.User, user.Name) ?? AccessRules.RecordOf(user))
        .Concat(new[] { AccessKind.Group, AccessKind.Role, AccessKind.Policy, AccessKind.Network, AccessKind.Provider }
            .SelectMany(catalog.Access.Of));

    public static IdentityName NameOf(AccessRecord record) => new()
    {
        Kind = record.Kind,
        Name = record.Name,
        Id = record.Id,
        DocumentsSha256 = ByteString.CopyFrom(SHA256.HashData(Encoding.UTF8.GetBytes(
            string.Concat(record.InlinePolicies.Values.Append(record.Document).Order(StringComparer.Ordinal))))),
    };

    private static ArchivedInventory InventoryOf(CatalogSnapshot catalog, List<Job> backups) => new()
    {
        Regions =
        {
            from region in catalog.Regions
            select new RegionDefinition { Name = region.Name, Endpoints = { region.Endpoints } },
        },
        NodeAddresses =
        {
            from node in catalog.Nodes.Values
            where node.State == NodeState.Active
            orderby node.Id
            select node.NodeAddress,
        },
        Streams = { catalog.Streams.Where(static stream => stream.Tags.Count > 0) },
        CredentialsRequired = catalog.Identities.CredentialsRequired,
        Identities = { IdentitiesOf(catalog).Select(NameOf) },
        Backups =
        {
            from job in backups
            where job.Phase == JobPhase.Completed
            select new BackupLocation { Id = job.Id, Directory = job.Directory, Table = job.Table.Id },
        },
    };
}
