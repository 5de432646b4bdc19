using DynaCluster.Archive.Buckets;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Driving;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Jobs.Salvage;

/// <summary>Writes each table as an export in DynamoDB JSON, with the table's name as its prefix.</summary>
public sealed class SalvageExports(IObjectStore store, SalvageSource source, TimeProvider time, Random random)
    : SalvageOutput(store, source, time, random)
{
    /// <summary>A scratch store for the writers' checkpoints.</summary>
    public required IObjectStore Checkpoints { get; init; }

    /// <summary>Converts an encoded item to its message.</summary>
    public required Func<ReadOnlyMemory<byte>, AttributeMap> ToMessage { get; init; }

    /// <summary>The directory of a job's manifests.</summary>
    public static string DirectoryOf(Job job)
        => string.Join('/', ExportLayout.ManifestKeyOf(job).Split('/')[..^1]);

    /// <summary>AWS's layout has no place for the warnings.</summary>
    public override async Task CommitAsync(IEnumerable<string> warnings, CancellationToken token)
    {
        ClusterDefinition cluster = Source.Catalog.Cluster;
        foreach (Job job in Jobs)
        {
            await WriterOf(job).FinishAsync(
                $"arn:aws:dynamodb:{cluster.Region}:{cluster.Account}:table/{job.Table.Name}",
                Time.GetUtcNow().ToUnixTimeMilliseconds(), token);
        }
    }

    protected override Job Complete(Job job)
    {
        job.Id = JobId.Create(JobKind.Export, Time.GetUtcNow(), NewRandom());
        job.Export = new ExportJob { Bucket = "salvage", Prefix = job.Table.Name, Format = "DYNAMODB_JSON" };
        job.Directory = job.Id.Name;
        return job;
    }

    protected override async ValueTask WritePartAsync(
        Job job, JobPart part, IEnumerable<ArchiveRecord> items, CancellationToken token)
        => await WriterOf(job).WritePartAsync(part, items.ToAsyncEnumerable(), static _ => Task.CompletedTask, token);

    protected override IEnumerable<string> Directories() => Jobs.Select(DirectoryOf);

    private ExportWriter WriterOf(Job job)
        => new(job, Store, Checkpoints, ToMessage) { FileBytes = new JobSettings().FileBytes };
}
