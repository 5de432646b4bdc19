using DynaCluster.Protocol;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Jobs.Backups;

/// <summary>Rewinds and histories of the table of a <see cref="RecoveryBed"/>.</summary>
internal static class RewindBed
{
    extension(RecoveryBed bed)
    {
        /// <summary>Gives the table a journal, and the items key-0 to key-19 the value 1.</summary>
        public async Task PrepareRewindAsync()
        {
            await bed.FillAsync(1);
            await bed.ProtectAsync();
        }

        /// <summary>A time between all earlier writes and all later ones.</summary>
        public async Task<long> MarkTimeAsync()
        {
            await bed.PassAsync(0.01);
            long timeMs = bed.Cluster.World.Time.GetUtcNow().ToUnixTimeMilliseconds();
            await bed.PassAsync(0.01);
            return timeMs;
        }

        public async Task<RewindWindow> WindowAsync(Func<Task> writes)
        {
            long fromMs = await bed.MarkTimeAsync();
            await writes();
            long toMs = await bed.MarkTimeAsync();
            return new() { TableName = RecoveryBed.Name, FromMs = fromMs, ToMs = toMs, AllowsPartial = true };
        }

        public Task<JobsResponse> BeginRewindAsync(RewindWindow window)
            => bed.BeginRewindAsync(new AimedRewind { Window = window });

        public Task<JobsResponse> BeginRewindAsync(AimedRewind rewind)
            => bed.Node.Serving!.Jobs!.Journal.BeginRewindAsync(rewind, default, default);

        public async Task<Job> WaitForRewindAsync(JobsResponse begun)
        {
            Assert.Equal("", begun.Refusal);
            Job job = await bed.Client.WaitAsync(new JobResponse { Job = begun.Jobs[0] });
            await bed.Client.UntilAsync(_ => bed.Table.Recording is { Rewind: 0, IsSettled: true });
            return job;
        }

        public Task RewindAsync(RewindWindow window) => bed.RewindAsync(new AimedRewind { Window = window });

        public async Task RewindAsync(AimedRewind rewind)
        {
            Job job = await bed.WaitForRewindAsync(await bed.BeginRewindAsync(rewind));
            Assert.Equal((JobPhase.Completed, ""), (job.Phase, job.FailureMessage));
        }

        /// <returns>"KEY EFFECT OUTCOME" for each item, in alphabetical order, or else the error.</returns>
        public Task<string[]> PreviewAsync(RewindWindow window)
            => bed.PreviewAsync(new AimedRewind { Window = window });

        /// <inheritdoc cref="PreviewAsync(RecoveryBed, RewindWindow)"/>
        public async Task<string[]> PreviewAsync(AimedRewind rewind) =>
        [
            .. (await bed.ReadPagesAsync(rewind)).SelectMany(static page => page.Refusal.Length > 0
                    ? [page.Refusal]
                    : page.Entries.Select(static one => $"{one.Key.Values["pk"].S} {one.Effect} {one.Outcome}"))
                .Order(StringComparer.Ordinal),
        ];

        public async Task<List<RewindPage>> ReadPagesAsync(AimedRewind rewind)
        {
            List<RewindPage> pages = [];
            await bed.Node.Serving!.Jobs!.Journal.ReadRewindAsync(
                rewind,
                default,
                page =>
                {
                    pages.Add(page);
                    return Task.CompletedTask;
                },
                default);
            return pages;
        }

        /// <returns>The encoded item in hexadecimal; null if it does not exist.</returns>
        public async Task<string?> FindAsync(string key) => (await bed.ReadAsync()).GetValueOrDefault(
            Convert.ToHexString(NodeItems.StorageKey(bed.Table, NodeItems.Key(key)).AsSpan(sizeof(uint))));
    }
}
