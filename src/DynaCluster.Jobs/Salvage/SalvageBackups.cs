using System.Collections.Concurrent;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Items;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Jobs.Salvage;

/// <summary>Writes a new timeline with a backup of each table and a catalog file, as if its cluster had been lost.
/// </summary>
public sealed class SalvageBackups : SalvageOutput
{
    private readonly ConcurrentDictionary<(uint Table, uint Part), ArchiveRange> _ranges = [];

    public SalvageBackups(IObjectStore store, SalvageSource source, TimeProvider time, Random random)
        : base(store, source, time, random)
        => Timeline = $"{source.Catalog.Cluster.ClusterId}/{JobId.Create(default, time.GetUtcNow(), random).Name}";

    public string Timeline { get; }

    /// <summary>Set it only if the store encrypts.</summary>
    public IdentityExport? Identities { get; init; }

    /// <summary>Omits the regions and Kinesis destinations, through which a copy could reach production.</summary>
    public bool IsStaging { get; init; }

    public override async Task WriteAsync(CancellationToken token)
    {
        if (await ArchiveIdentity.ReadAsync(Store, token) == 0)
        {
            await ArchiveIdentity.WriteAsync(Store, (ulong)NewRandom().NextInt64(1, long.MaxValue), token);
        }

        await base.WriteAsync(token);
    }

    public override async Task CommitAsync(IEnumerable<string> warnings, CancellationToken token)
    {
        foreach (Job job in Jobs)
        {
            ArchiveManifest manifest = new() { Id = job.Id, Table = job.Table, Time = job.Time, Backup = job.Backup };
            manifest.Ranges.Add(job.Parts.Select(part => _ranges[(job.Table.Id, part.Group)]));
            await Manifests.WriteAsync(Store, $"{job.Directory}/{Manifests.Backup}", manifest, token);
        }

        ArchivedCatalog catalog = ArchivedCatalogs.WithoutTables(
            IsStaging ? Source.Catalog with { Regions = [] } : Source.Catalog,
            Time.GetUtcNow().ToUnixTimeMilliseconds(), [.. Jobs]);
        catalog.Tables.Add(Jobs.Select(static job => job.Table));
        (catalog.Identities, catalog.IsSalvage, catalog.IsStaging) = (Identities, true, IsStaging);
        catalog.SalvageWarnings.Add(warnings);
        string name = TimelineGuard.NameOf(1, (ulong)NewRandom().NextInt64());
        await Store.PutAsync(
            $"{TimelineGuard.DirectoryOf(Timeline)}/{name}", Blocks.Encode(catalog.ToByteArray()), token);
    }

    protected override Job Complete(Job job)
    {
        // The new timeline has no journal, so it must not promise a recovery window.
        job.Table = new TableDefinition(IsStaging ? job.Table.AsHere() : job.Table) { RecoveryWindow = null };
        if (IsStaging)
        {
            job.Table.Global = null;
            job.Table.Kinesis.Clear();
        }

        job.Id = JobId.Create(JobKind.Backup, Time.GetUtcNow(), NewRandom());
        job.Backup = new BackupJob { Name = IsStaging ? "staging" : "salvage" };
        job.Directory = $"{Timeline}/backups/{job.Id.Name}";
        return job;
    }

    protected override async ValueTask WritePartAsync(
        Job job, JobPart part, IEnumerable<ArchiveRecord> items, CancellationToken token)
    {
        ArchiveRange range = new() { Group = part.Group, LowHash = part.LowHash, HighHash = part.HighHash };
        using DataFileWriter files = new(Store, job.Directory, $"{part.Group}-data", NewRandom());
        foreach (ArchiveRecord item in items)
        {
            files.Add(item);
            part.Items++;
            part.Bytes += ItemSize.OfItem(new MapView(item.New.Span));
            if (files.IsFull)
            {
                await files.FlushAsync(range.Files, token);
            }
        }

        await files.FlushAsync(range.Files, token);
        (range.Items, range.Bytes) = (part.Items, part.Bytes);
        _ranges[(job.Table.Id, part.Group)] = range;
    }

    protected override IEnumerable<string> Directories() => [Timeline];
}
