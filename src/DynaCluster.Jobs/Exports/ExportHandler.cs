using DynaCluster.Archive.Buckets;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Running;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Exports;

/// <summary>Writes a table as of a time, or its changes between two times, from the archive to a bucket.</summary>
internal sealed class ExportHandler(
    JobContext context, ClusterArchive archive, TimelineGuard guard, ArchiveSources sources) : JobHandler
{
    public override async Task RunPartAsync(PartRun run, CancellationToken token)
    {
        (Job job, JobPart part) = (run.Job, run.Part);
        await WriteAsync(job, async writer =>
        {
            await writer.StartAsync(token);
            HashRangeAsOf source = await sources.OpenAsync(job, part.LowHash, part.HighHash, token);
            IAsyncEnumerable<ArchiveRecord> ReadAsync(ReadOnlyMemory<byte> afterKey) => context.PaceAsync(
                job.Export.FromMs == 0
                    ? source.ReadAsync(afterKey, token)
                    : source.ReadChangesAsync(HybridTime.Of(job.Export.FromMs), afterKey, token),
                token);
            await writer.WritePartAsync(
                part,
                job.Export.Filter?.SelectAsync(part.LastKey.Memory, ReadAsync) ?? ReadAsync(part.LastKey.Memory),
                key => run.IsNoteDue ? run.NoteAsync(key, token) : Task.CompletedTask,
                token);
            if (job.Export.Filter is null or { LowKey.IsEmpty: true, Condition.IsEmpty: true })
            {
                run.CheckCount(source);
            }
        });
    }

    public override async Task<JobPhase> FinishPhaseAsync(Job job, CancellationToken token)
    {
        ClusterDefinition cluster = context.Catalog.Current.Cluster;
        string tableArn = $"arn:aws:dynamodb:{cluster.Region}:{cluster.Account}:table/{job.Table.Name}";
        await WriteAsync(job, writer => writer.FinishAsync(tableArn, context.NowMs, token));

        // Files in an earlier timeline are left alone, because another cluster may own them.
        if (job.Directory.StartsWith(await guard.ConfirmAsync(token) + "/", StringComparison.Ordinal))
        {
            await archive.DiscardAsync(job.Directory, token);
        }

        return JobPhase.Completed;
    }

    private async Task WriteAsync(Job job, Func<ExportWriter, Task> write)
    {
        ExportJob export = job.Export;
        if (context.Buckets is not { } buckets || (buckets.IsLocal && job.Node != context.Node))
        {
            throw new JobFailedException(
                "S3NoSuchBucket",
                $"Node {context.Node} cannot reach the bucket {export.Bucket}. Start all storage nodes with the same "
                + "--buckets option, and export the table again.");
        }

        IObjectStore bucket = buckets.Open(new BucketAccess(export.Bucket)
        {
            Owner = export.HasOwner ? export.Owner : null,
            SseAlgorithm = export.HasSseAlgorithm ? export.SseAlgorithm : null,
            SseKmsKeyId = export.HasSseKmsKeyId ? export.SseKmsKeyId : null,
        });
        await write(new ExportWriter(job, new ExportBucket(bucket), archive, context.Router.ToMessage)
        {
            FileBytes = context.Settings.FileBytes,
        });
    }

    /// <summary>Fails the job if its bucket rejects a call. An archive in S3 throws the same exceptions, but then the
    /// job must wait for the archive, so they cannot be caught around the whole step.</summary>
    private sealed class ExportBucket(IObjectStore bucket) : IObjectStore
    {
        public string Location => bucket.Location;

        public Task PutAsync(string key, ReadOnlyMemory<byte> content, CancellationToken token)
            => CallAsync(() => bucket.PutAsync(key, content, token));

        public async Task<byte[]?> GetAsync(string key, long offset, int length, CancellationToken token)
            => await await CallAsync(() => bucket.GetAsync(key, offset, length, token));

        public async Task<IReadOnlyList<string>> ListAsync(string directory, CancellationToken token)
            => await await CallAsync(() => bucket.ListAsync(directory, token));

        public Task DeleteAsync(string key, CancellationToken token)
            => CallAsync(() => bucket.DeleteAsync(key, token));

        /// <returns>The call's task, which has succeeded.</returns>
        private static async Task<T> CallAsync<T>(Func<T> call)
            where T : Task
        {
            try
            {
                T task = call();
                await task;
                return task;
            }
            catch (BucketException rejected)
            {
                throw new JobFailedException(rejected.Code, rejected.Message);
            }
        }
    }
}
