using DynaCluster.Archive.Formats;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Journals;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Model.Topology;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing.Items;

namespace DynaCluster.Jobs.Running;

/// <summary>The STARTING phase of a job: fixes its time and assigns its parts. CreateBackup does not need the
/// archive for this, and so works while that is down.</summary>
internal sealed class JobStarter(JobContext context, JournalArchiver journals, ArchiveSources sources)
{
    /// <summary>After this many ticks, the job shows that it waits for other regions.</summary>
    private const int RegionWaitTicks = 15;

    private readonly ClockRecovery _clocks = new(context);

    /// <returns>The job with its time and parts.</returns>
    public async Task<Job> StartAsync(Job job, CancellationToken token)
    {
        Job next = job.Clone();
        if (job.Source is { IsLost: true }
            || (job.Source is { Timeline.Length: 0 } && context.Catalog.Current.Cluster.Splits.Count > 0))
        {
            ArchiveManifest manifest = (await sources.FindAsync(job, token)).Manifest;
            next.Parts.Add(manifest.Ranges.Select(static range
                => new JobPart { Group = range.Group, LowHash = range.LowHash, HighHash = range.HighHash }));
            next.ExpectedBytes = manifest.Ranges.Sum(static range => range.Bytes);
        }
        else
        {
            PartitionMap map = context.Catalog.Current.Map!; // the catalog has a job
            next.Parts.Add(Enumerable.Range(0, map.Count).Select(map.At).Select(static range
                => new JobPart { Group = range.Group, LowHash = range.Low, HighHash = range.High }));
            await (job.Source switch
            {
                _ when job.Rewind is not null => StartRewindAsync(next, map, token),
                null => StartLiveAsync(next, map, token),
                { Timeline.Length: > 0 } => StartPointInTimeAsync(next, map, token),
                _ => Task.CompletedTask,
            });
        }

        Assign(next);
        return next;
    }

    private static string WayOut(Job job)
        => "If the disk is low, `dyna changes discard journal` lets the table go, and keeps its archived history. "
            + $"To delete it without a backup or history, run `dyna backup cancel {job.Id.Name}`.";

    private async Task StartLiveAsync(Job job, PartitionMap map, CancellationToken token)
    {
        await WaitForOwnerAsync(job, token);
        await _clocks.SettleAsync(map, token);
        JournalResponse[] first = await FixTimeAsync(job, map, token);
        if (first.Any(response => response.State.Inexact.Any(interval => interval.High > job.Time)))
        {
            first = await FixTimeAsync(job, map, token); // the copy's journal begins after those intervals are closed
        }

        foreach ((JobPart part, JournalResponse response) in job.Parts.Zip(first))
        {
            (part.StartIndex, part.StartTime) = (response.Marker.Index, response.Marker.Time);
        }

        if (job.Backup?.Full is not null)
        {
            job.Backup.StartTime = job.Parts.Min(static part => part.StartTime);
            job.Backup.ClockResets = ClockRecovery.CountResets(first);
        }

        job.BaseCopy?.ClockResets = ClockRecovery.CountResets(first);
        job.BaseCopy?.JournalBytes = first.SelectMany(static response => response.State.ArchivedBytes)
            .Where(total => total.Table == job.Table.Id).Sum(static total => total.Bytes);
        job.ExpectedBytes = await EstimateAsync(job, token);
    }

    /// <summary>A backup of a mirror must have every acknowledged write (hazard G11). A mirror that nothing can reach
    /// any more is backed up as it is.</summary>
    private async Task WaitForOwnerAsync(Job job, CancellationToken token)
    {
        CatalogSnapshot catalog = context.Catalog.Current;
        if (job.Backup is null || catalog.IsRolledBack
            || catalog.Find(job.Table.Id) is not { Schema.RemoteOwner: not 0 and var owner, Definition: var mirror }
            || mirror.Global.IsOwnerless(catalog.Regions))
        {
            return;
        }

        GatewayRequest request = new() { CatchUp = new(), Tables = { GatewayCalls.Describe(mirror) } };
        if (GatewayCalls.ErrorOf(await context.Gateways(owner, request, token)) is { } error)
        {
            throw new ApiException(error.Code == ErrorCode.NotOwner ? ApiErrors.OwnerChanging : error);
        }
    }

    /// <summary>The journal up to the job's time has every earlier change. A later one leaves a version timestamp after
    /// the window, because every leader's clock has passed it and the first markers apply the rewind's schema.
    /// </summary>
    private async Task StartRewindAsync(Job job, PartitionMap map, CancellationToken token)
    {
        long begun = context.Time.GetTimestamp();
        while (context.NowMs <= job.Rewind.ToMs + (2 * context.Clock.OffsetMax.TotalMilliseconds)
            || context.Catalog.Current.Jobs.Any(one => one.Id.Equals(job.Id) && one.Rewind.AwaitsRegions))
        {
            if (job.Rewind.AwaitsRegions
                && context.Time.GetElapsedTime(begun) > RegionWaitTicks * context.Settings.Tick)
            {
                throw new ApiException(ApiErrors.RewindAwaitsRegions);
            }

            await context.DelayAsync(context.Settings.Tick / 16, token);
        }

        await _clocks.SettleAsync(map, token);
        await FixTimeAsync(job, map, token);
    }

    private async Task StartPointInTimeAsync(Job job, PartitionMap map, CancellationToken token)
    {
        if (job.Backup is not null && WindowOf(job) is { CopiedAtMs: 0 })
        {
            JobNote note = new() { Id = job.Id, Phase = job.Phase };
            note.Delay = $"The deletion waits for a base copy of the table. {WayOut(job)}";
            await context.AskCatalogAsync(new JobRequest { Note = note }, token);
            if (await TryEndAtGapAsync(job, map, token))
            {
                return;
            }
        }

        (JournalResponse[] groups, bool wasAhead) = await _clocks.SettleAsync(map, token);
        RecoveryWindow? window = await (job.Backup is not null || job.Source.IsLatest
            ? _clocks.WaitForCopyAsync(job.Table.Id, ulong.MaxValue, ClockRecovery.CountResets(groups), token)
            : _clocks.WaitForCopyAsync(job.Table.Id, job.Time, 0, token));
        job.ExpectedBytes = await EstimateAsync(job, token);
        if (job.Backup is not null)
        {
            // The table is dropped when this phase ends. A transaction that is settled after the drop writes nothing.
            await FixTimeAsync(job, map, token);
            await Task.WhenAll(map.Owners.Select(one => journals.ResolveAsync(one.Group, one.Epoch, job.Time, token)));
            await CheckBeforeDropAsync(job, window, map, token);
        }
        else if (job.Source.IsLatest)
        {
            // The latest time must include the writes that a wrong clock has dated later than the request.
            ulong least = Math.Max(window?.ContinuousSince ?? 0, window?.ResumedAt ?? 0);
            least = wasAhead ? Math.Max(least, groups.Max(static group => group.Clock) + 1) : least;
            least = HybridTime.Of(HybridTime.CeilingMilliseconds(least));
            job.Time = context.IsInFuture(HybridTime.Milliseconds(job.Time)) // the window began in the future
                ? Math.Max(least, HybridTime.Of(context.NowMs + 1))
                : Math.Max(least, job.Time);
        }
    }

    private RecoveryWindow? WindowOf(Job job) => context.Catalog.Current.Find(job.Table.Id)?.Definition.RecoveryWindow;

    /// <summary>Waits for the base copy after changes that an operator has given up. If the disk is too low for it, the
    /// table goes anyway, because that frees space. Its backup and history then end before the gap.</summary>
    /// <returns>False if the backup can have the latest time.</returns>
    private async Task<bool> TryEndAtGapAsync(Job job, PartitionMap map, CancellationToken token)
    {
        // A gap without length stands for a damaged file, and the table may be the only copy.
        while (WindowOf(job) is { OpenGap: { } gap } window && gap.From < gap.GivenUpAt)
        {
            bool isCopyStuck = context.Catalog.Current.Jobs.Any(
                other => other is { BaseCopy: not null, Delay.Length: > 0 } && other.Table.Id == job.Table.Id);
            if (isCopyStuck && (await _clocks.SettleAsync(map, token)).Groups.Any(static group => group.IsDiskLow))
            {
                job.Time = gap.From;
                await CheckBeforeDropAsync(job, window, map, token);
                return true;
            }

            await context.DelayAsync(context.Settings.Tick, token);
        }

        return false;
    }

    /// <summary>Reads the files from which a system backup will be made. If one is missing or damaged, the table is
    /// the only copy, so it stays until a new base copy is complete.</summary>
    private async Task CheckBeforeDropAsync(Job job, RecoveryWindow? window, PartitionMap map, CancellationToken token)
    {
        try
        {
            await (await sources.OpenAsync(job, 0, ulong.MaxValue, token)).CheckAsync(token);
        }
        catch (IOException failure)
        {
            throw new IOException($"The deletion waits for the archive. {WayOut(job)} {failure.Message}", failure);
        }
        catch (ArchiveDamagedException damage) when (window?.CopiedAtMs <= job.Id.CreatedAtMs
            || context.NowMs - window?.CopiedAtMs > context.Settings.SweepInterval.TotalMilliseconds)
        {
            context.Log.DeletedTableCopied(job.Table.Name, damage.Message);
            // The restores that need the damaged file fail, but other times stay restorable.
            WindowChange restart = new() { TableName = job.Table.Name, Table = job.Table.Id };
            (restart.GapFrom, restart.GapTime) = (job.Time, job.Time);
            if (context.Catalog.Current.Find(job.Table.Id) is { } table) // the file may have been given up just now
            {
                JournalResponse[] groups = (await _clocks.SettleAsync(map, token)).Groups;
                restart = JournalGaps.FindUnlisted(table.Definition, groups.Select(static one => one.State)) ?? restart;
            }

            await context.AskCatalogAsync(new JobRequest { Window = restart }, token);
            throw;
        }
    }

    /// <summary>The job's time is above every change that was acknowledged before. The second round of markers moves
    /// every group's clock past it, so that no later write can count as earlier.</summary>
    /// <returns>The responses of the first round.</returns>
    private async Task<JournalResponse[]> FixTimeAsync(Job job, PartitionMap map, CancellationToken token)
    {
        Task<JournalResponse[]> MarkAsync(JournalMark mark) => Task.WhenAll(map.Owners.Select(one
            => context.AskAsync(new JournalRequest { Group = one.Group, RangeEpoch = one.Epoch, Mark = mark }, token)));

        JournalResponse[] first = await MarkAsync(new JournalMark { Table = job.Table });
        job.Time = first.Max(static response => response.Marker.Time);
        await MarkAsync(new JournalMark { Follow = job.Time });
        return first;
    }

    private async Task<long> EstimateAsync(Job job, CancellationToken token)
    {
        try
        {
            TableStatisticsResponse[] sizes = await Task.WhenAll(job.Parts.Select(part => context.AskAsync(
                new TableStatisticsRequest
                {
                    Target = new Target { Group = part.Group, Table = job.Table.Id, SchemaVersion = job.Table.Version },
                    AcceptsStale = true,
                },
                token)));
            return sizes.Sum(static size => size.SizeBytes);
        }
        catch (ApiException)
        {
            return 0; // the estimate only shows progress
        }
    }

    /// <summary>A live table is read on a node that has a follower of the group, if there is one. Other parts are
    /// spread over all storage nodes.</summary>
    private void Assign(Job job)
    {
        CatalogSnapshot catalog = context.Catalog.Current;
        ulong[] all = [.. RecoveryFacts.StorageNodes(catalog.Nodes.Values).Select(static node => node.Id)];
        foreach ((int at, JobPart part) in job.Parts.Index())
        {
            IEnumerable<ulong> followers = job.Source is null
                ? catalog.Placements.GetValueOrDefault(part.Group)?.Replicas.Select(static replica => replica.Node)
                    .Where(node => node != context.Cluster.LeaderOf(part.Group)) ?? []
                : [];
            ulong[] nodes = followers.Where(IsUp).ToArray() is [_, ..] some ? some : [.. all.Where(IsUp)];
            part.Node = job.Node != 0 ? job.Node : nodes.Length == 0 ? 0 : nodes[(at + job.Id.Number) % nodes.Length];
        }
    }

    private bool IsUp(ulong node) => node == context.Node || !context.IsDown(node);
}
