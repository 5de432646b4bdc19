using System.Text.RegularExpressions;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf.Collections;

namespace DynaCluster.Jobs.Services;

/// <summary>Describes the other clusters and timelines in the archive from their files alone.</summary>
internal sealed partial class LostClusters(ClusterArchive archive, CatalogSnapshot own)
{
    private readonly Dictionary<string, ulong> _resolved = [];

    [GeneratedRegex(@"\A[0-9a-zA-Z-]{1,64}/\d{14}-[0-9a-f]{8}\z")]
    private static partial Regex TimelineName { get; }

    [GeneratedRegex(":dynamodb:([^:\"]*):([^:\"]*):")]
    private static partial Regex RegionAndAccount { get; }

    public async Task<List<LostCluster>> ListAsync(CancellationToken token)
    {
        List<LostCluster> clusters = [];
        foreach (string cluster in await archive.ListDirectoriesAsync("", token))
        {
            foreach (string timeline in (await archive.ListDirectoriesAsync(cluster, token))
                .Select(name => $"{cluster}/{name}")
                .Where(name => name != own.Recovery.Timeline && TimelineName.IsMatch(name)))
            {
                clusters.Add(await DescribeAsync(timeline, token));
            }
        }

        return clusters;
    }

    /// <summary>Returns a job with the table, time and source that a selection of a lost cluster names.</summary>
    /// <exception cref="ArchiveDamagedException">The archive does not have it.</exception>
    public async Task<Job> SelectAsync(ArchiveSelection selection, CancellationToken token)
    {
        string timeline = TimelineName.IsMatch(selection.Timeline)
            ? selection.Timeline
            : throw new ArchiveDamagedException("There is no such timeline. `dyna backup list --lost` shows them.");
        if (selection.Backup is { } backup)
        {
            string directory = $"{timeline}/backups/{backup.Name}";
            ArchiveManifest manifest = await Manifests.ReadAsync(archive, $"{directory}/{Manifests.Backup}", token);
            JobSource source = new() { Directory = directory, IsLost = true };
            return new Job { Table = manifest.Table, Time = manifest.Time, Source = source };
        }

        ArchivedCatalog? catalog = await ReadCatalogAsync(timeline, [], token);
        LostTable? lost = catalog?.Tables.FirstOrDefault(table => table.Name == selection.TableName) is { } table
            ? await DescribeAsync(timeline, table, token)
            : null;
        long time = selection.TimeMs == 0 ? lost?.LatestMs ?? 0 : selection.TimeMs;
        return lost is not { EarliestMs: > 0 }
                ? throw new ApiException(ApiErrors.RecoveryUnavailable(selection.TableName))
            : time < lost.EarliestMs || time > lost.LatestMs
                ? throw new ApiException(ApiErrors.InvalidRecoveryTime(false, lost.EarliestMs, lost.LatestMs))
            : new Job
            {
                Table = lost.Table,
                Time = HybridTime.Of(time),
                Source = new JobSource { Timeline = timeline, IsLost = true, AllowsInexact = selection.AllowsInexact },
            };
    }

    /// <summary>Gives the draft of a restored table the tags of the lost table with its name.</summary>
    /// <returns>That table's resource policy, with its ARNs moved to this region and account; null if it had none.
    /// </returns>
    public async Task<AccessRecord?> RestoreProtectionAsync(
        string timeline, TableDefinition draft, CancellationToken token)
    {
        ArchivedCatalog? catalog = await ReadCatalogAsync(timeline, [], token);
        if (catalog?.Tables.FirstOrDefault(table => table.Name == draft.Name) is not { } lost)
        {
            return null;
        }

        draft.Tags.Add(lost.Tags);
        AccessRecord? policy = FindPolicy(catalog, AccessKind.TablePolicy, lost.Id);
        static string Move(string field, string from, string to) => field == from ? to : field;
        policy?.Document = RegionAndAccount.Replace(policy.Document, found
            => $":dynamodb:{Move(found.Groups[1].Value, catalog.Cluster.Region, own.Cluster.Region)}:"
                + $"{Move(found.Groups[2].Value, catalog.Cluster.Account, own.Cluster.Account)}:");
        return policy;
    }

    /// <param name="encrypted">The archive without its plain files, so that nobody can plant a user.</param>
    /// <exception cref="ArchiveDamagedException">The archive does not have them.</exception>
    public async Task<IdentityExport> ReadIdentitiesAsync(
        string timeline, IObjectStore encrypted, CancellationToken token)
        => (TimelineName.IsMatch(timeline) ? await ReadCatalogAsync(timeline, [], token, encrypted) : null)?.Identities
            ?? throw new ArchiveDamagedException(
                "The archive has no identities of that cluster that this master key can decrypt. Use `dyna users "
                + "import`, or create the users again.");

    private static AccessRecord? FindPolicy(ArchivedCatalog catalog, AccessKind kind, uint id)
        => catalog.ResourcePolicies.FirstOrDefault(one => one.Kind == kind && one.Name == AccessRecords.NameOf(id));

    private void DescribePolicies(ArchivedCatalog catalog, IEnumerable<LostTable> tables)
    {
        HashSet<string> ids =
        [
            .. own.Identities.Users.Select(static user => user.Id),
            .. own.Access.Of(AccessKind.Role).Select(static role => role.Id),
        ];
        foreach (LostTable lost in tables)
        {
            lost.MissingPrincipals.Add(FindPolicy(catalog, AccessKind.TablePolicy, lost.Table.Id)?.PrincipalIds
                .Where(principal => !ids.Contains(principal.Value)).Select(static principal => principal.Key) ?? []);
            lost.HasStreamPolicy =
                lost.Table.Stream is { } stream && FindPolicy(catalog, AccessKind.StreamPolicy, stream.Id) is not null;
        }
    }

    private async Task<LostCluster> DescribeAsync(string timeline, CancellationToken token)
    {
        LostCluster cluster = new() { Timeline = timeline };
        ArchivedCatalog? catalog = await ReadCatalogAsync(timeline, cluster.Problems, token);
        if (catalog is not null)
        {
            (cluster.Region, cluster.WrittenAtMs) = (catalog.Cluster.Region, catalog.WrittenAtMs);
            cluster.HasIdentities = catalog.Identities is { Records.Count: > 0 };
            foreach (TableDefinition table in catalog.Tables.Where(static one => one.Status != TableStatus.Deleting))
            {
                try
                {
                    cluster.Tables.Add(await DescribeAsync(timeline, table, token));
                }
                catch (ArchiveDamagedException damage)
                {
                    cluster.Tables.Add(new LostTable { Table = table });
                    cluster.Problems.Add(damage.Message);
                }
            }

            DescribePolicies(catalog, cluster.Tables);
        }

        foreach (string name in await archive.ListDirectoriesAsync($"{timeline}/backups", token))
        {
            try
            {
                string file = $"{timeline}/backups/{name}/{Manifests.Backup}";
                cluster.Backups.Add(await Manifests.FindAsync(archive, file, token) is { } found ? [JobOf(found)] : []);
            }
            catch (ArchiveDamagedException damage)
            {
                cluster.Problems.Add(damage.Message);
            }
        }

        cluster.Problems.Add((catalog?.Tables ?? [])
            .Where(table => table is { Status: TableStatus.Deleting, RecoveryWindow.CopiedAtMs: > 0 }
                && !cluster.Backups.Any(backup => backup.Backup.IsSystem && backup.Table.Id == table.Id))
            .Select(static table => $"The table {table.Name} was being deleted and has no system backup yet. It is "
                + "not part of --all, but you can restore it by its name."));
        return cluster;
    }

    private static Job JobOf(ArchiveManifest backup) => new()
    {
        Id = backup.Id,
        Phase = JobPhase.Completed,
        Table = backup.Table,
        Time = backup.Time,
        Backup = backup.Backup,
        Items = backup.Ranges.Sum(static range => range.Items),
        Bytes = backup.Ranges.Sum(static range => range.Bytes),
    };

    /// <summary>The latest time comes from the newest journal files, not from those before the first gap. A restore
    /// then names a missing file instead of silently giving an older table.</summary>
    private async Task<LostTable> DescribeAsync(string timeline, TableDefinition table, CancellationToken token)
    {
        LostTable lost = new() { Table = table };
        if (table.RecoveryWindow is not { CopiedAtMs: > 0 } window)
        {
            return lost;
        }

        PointInTime point = new(timeline, table, HybridTime.Of(DateTimeOffset.MaxValue));
        ulong latest = ulong.MaxValue;
        foreach (ArchiveRange range in (await BaseCopies.FindAsync(archive, point, [], token)).Manifest.Ranges)
        {
            latest = Math.Min(latest, await FindResolvedAsync(timeline, range.Group, token)
                ?? throw ArchiveDamagedException.Missing(JournalName.DirectoryOf(timeline, range.Group) + "/*"));
        }

        lost.EarliestMs = HybridTime.CeilingMilliseconds(window.Since);
        lost.LatestMs = Math.Max(lost.EarliestMs, HybridTime.Milliseconds(latest));
        return lost;
    }

    /// <returns>The time that the journals of a group and its descendants reach; null if it has no file.</returns>
    private async Task<ulong?> FindResolvedAsync(string timeline, uint group, CancellationToken token)
    {
        string directory = JournalName.DirectoryOf(timeline, group);
        if (_resolved.TryGetValue(directory, out ulong resolved))
        {
            return resolved;
        }

        JournalName[] files = await JournalName.ListAsync(archive, directory, token);
        if (files.MaxBy(static file => file.To.Resolved) is not { } last)
        {
            return null;
        }

        resolved = last.To.Resolved;
        try
        {
            foreach (JournalSplit split in await JournalReader.ReadSplitsAsync(archive, last, token))
            {
                resolved = Math.Min(resolved, await FindResolvedAsync(timeline, split.Child, token) ?? split.Resolved);
            }
        }
        catch (ArchiveDamagedException)
        {
            // Earlier times can still be restored. A restore that needs this file names it.
        }

        return _resolved[directory] = resolved;
    }

    /// <summary>Reads the newest catalog file that is intact.</summary>
    private async Task<ArchivedCatalog?> ReadCatalogAsync(
        string timeline, RepeatedField<string> problems, CancellationToken token, IObjectStore? source = null)
    {
        string directory = TimelineGuard.DirectoryOf(timeline);
        foreach (string file in (await archive.ListAsync(directory, token)).Reverse()
            .Where(static name => TimelineGuard.Parse(name) is not null).Select(name => $"{directory}/{name}"))
        {
            try
            {
                byte[] content = await (source ?? archive).GetAsync(file, token)
                    ?? throw ArchiveDamagedException.Missing(file);
                ArchivedCatalog catalog = ArchivedCatalog.Parser.ParseFrom(Blocks.Decode(content, file));
                ArchiveDamagedException.CheckReader(catalog.MinimumReader, file);
                return catalog;
            }
            catch (ArchiveDamagedException damage)
            {
                problems.Add(damage.Message);
            }
        }

        return null;
    }
}
