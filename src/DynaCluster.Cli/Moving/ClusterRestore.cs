using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Client.Errors;
using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Moving;

/// <summary>
/// Restores all tables of a lost cluster with their settings. It keeps no state of its own: after an interruption, the
/// cluster's restore jobs show which tables it created, and as of which time.
/// </summary>
internal sealed class ClusterRestore(BackupSession session, LostCluster cluster, RestoreReport report)
{
    private readonly OmittedSettings _omitted = new(session.Cluster);

    /// <summary>Listed after the cluster's settings, because a replica needs the connection to its region.</summary>
    private readonly List<LeftOut> _tableSettings = [];

    /// <param name="requestedMs">0 for the latest time.</param>
    /// <exception cref="CliException">The time cannot be restored, or the cluster does not respond.</exception>
    public async Task RunAsync(long requestedMs, bool allowsInexact, CancellationToken token)
    {
        Dictionary<string, Job?> existing = await FindExistingAsync(token);
        RestorePlan plan = new(cluster, requestedMs, existing.Values.OfType<Job>());
        bool hasIdentities = cluster.HasIdentities && await RestoreIdentitiesAsync(token);
        report.Warnings = [.. report.Warnings, .. cluster.Problems];
        cluster.Problems.ToList().ForEach(problem => session.Progress.Say($"Warning: {problem}"));
        Dictionary<RestoreStep, Job> jobs = [];
        Queue<RestoreStep> waiting = new();
        foreach (RestoreStep step in plan.Steps)
        {
            step.Source.AllowsInexact = allowsInexact;
            if (!existing.TryGetValue(step.Table.Name, out Job? job))
            {
                waiting.Enqueue(step);
            }
            else if (job is not null && step.IsDoneBy(job))
            {
                jobs[step] = job;
            }
            else if (job?.Table.TableUuid == step.Table.TableUuid)
            {
                Fail(step.Table.Name, $"{step.Table.Name} was already restored as of another time, and was not "
                    + "changed. Repeat the --at of that run, or delete the table.");
            }
            else
            {
                Fail(step.Table.Name, $"{step.Table.Name} was not restored, because another table has that name. That "
                    + "table was not changed. Delete it, or restore this one separately with --to.");
            }
        }

        await LoadAsync(waiting, jobs, token);
        int restored = 0;
        foreach ((RestoreStep step, Job job) in jobs.OrderBy(static one => one.Key.Table.Name, StringComparer.Ordinal))
        {
            restored += await FinishAsync(step, job, token) ? 1 : 0;
        }

        if (plan.Steps.Count + plan.Damaged.Count == 0 && (!hasIdentities || cluster.Tables.Count > 0))
        {
            Fail(null, "The archive has no table of this cluster to restore for that time. "
                + "`dyna backup list --lost` shows the restorable times and the backups.");
        }
        else
        {
            await FinishClusterAsync(token);
        }

        report.Add([.. _tableSettings, .. plan.Omitted, .. plan.Damaged, .. plan.Outdated]);
        report.Note($"{restored} of {plan.Steps.Count + plan.Omitted.Count + plan.Damaged.Count} tables are restored.");
    }

    private async Task FinishClusterAsync(CancellationToken token)
    {
        try
        {
            if (cluster.Settings?.Throughput is { } mode and not ThroughputMode.Off)
            {
                await session.Admin.SetThroughputModeAsync(mode, token);
                report.Note($"The throughput mode is {$"{mode}".ToLowerInvariant()}.");
            }
        }
        catch (AdminException e)
        {
            Fail(null, $"The throughput mode was not restored: {e.Message}");
        }

        try
        {
            if (cluster.Settings?.DefaultProtection is { } protection)
            {
                await session.Admin.SetDefaultProtectionAsync(protection, token);
                report.Note(BackupView.Defaults(protection));
            }
        }
        catch (AdminException e)
        {
            Fail(null, $"The default protection was not restored: {e.Message}");
        }

        report.Add(_omitted.Of(cluster.Settings));
        if (cluster.Settings is { HasInventory: false })
        {
            report.Note("An earlier version wrote this archive, which does not record the regions, the tags of "
                + "streams, whether credentials were required, or the names of identities. Check these yourself.");
        }

        report.Note("History is not restored: stream records, usage, scaling activities, imports and exports.");
        if (cluster.Backups.Count > 0)
        {
            report.Note("The lost cluster's backups stay in the archive. `dyna backup list --lost` shows them.");
        }
    }

    /// <returns>Whether they were restored. The tables are restored in either case.</returns>
    private async Task<bool> RestoreIdentitiesAsync(CancellationToken token)
    {
        try
        {
            RestoreIdentitiesResponse done = await session.Admin.RestoreIdentitiesAsync(cluster.Timeline, token);
            report.Note($"Restored the identities: {done.Users} users with {done.Keys} access keys.");
            done.SkippedUsers.Except(done.DifferingUsers).ToList().ForEach(name => report.Note(
                $"The user {name} was not restored, because this cluster has another one of that name."));
            report.Add(done.DifferingUsers.Select(static name => new LeftOut(
                LeftOutKind.Setting, null, $"The user {name} was not restored, because this cluster has another one of "
                + "that name, with other keys or settings. To replace it, delete it with --data DIR on a node.")));
            report.Warnings = [.. report.Warnings, .. done.Warnings];
            done.Warnings.ToList().ForEach(warning => session.Progress.Say($"Warning: {warning}"));
            report.Add(done.LostKeys.Select(static id => new LeftOut(
                LeftOutKind.Missing, null, $"The access key {id} was not restored, because its secret was lost.")));

            // Fewer principals of the resource policies are missing now.
            cluster = BackupNames.FindCluster(await session.Admin.ListLostClustersAsync(token), cluster.Timeline);
            return true;
        }
        catch (AdminException e)
        {
            Fail(null, $"The identities were not restored: {e.Message}");
            return false;
        }
    }

    /// <summary>A restore's table exists until the job ends. So a table of that name which was created before then
    /// is the job's table.</summary>
    /// <returns>This cluster's tables that have a lost table's name, each with the restore that created it.</returns>
    private async Task<Dictionary<string, Job?>> FindExistingAsync(CancellationToken token)
    {
        IReadOnlyList<Job> restores = await session.Admin.ListJobsAsync(JobKind.Restore, null, token);
        Dictionary<string, Job?> existing = [];
        foreach ((string name, uint id) in cluster.Tables.Select(static lost => (lost.Table.Name, lost.PresentId)))
        {
            if (restores.LastOrDefault(job => job.Restore.Target == id) is { } known)
            {
                existing[name] = known; // the table's policy may deny DescribeTable
                continue;
            }

            TargetTable target = new(session.Client, name, session.Progress);
            TableDescription? table;
            while ((table = await target.FindAsync(token)) is { TableStatus: "DELETING" })
            {
                session.Progress.Show(() => $"{name}: waiting until the previous table is deleted");
                await session.PauseAsync(token);
            }

            if (table is not null)
            {
                existing[name] = restores.LastOrDefault(job => job.Restore.TargetName == name
                    && (job.IsActive || (job.Phase == JobPhase.Completed && table.CreatedAtMs <= job.EndedAtMs)));
            }
        }

        return existing;
    }

    /// <summary>Starts the waiting restores as the cluster's limit allows, and waits until all have ended.</summary>
    private async Task LoadAsync(Queue<RestoreStep> waiting, Dictionary<RestoreStep, Job> jobs, CancellationToken token)
    {
        (long before, double begun) = (jobs.Values.Sum(JobView.Bytes), session.Progress.Seconds);
        int total = waiting.Count + jobs.Count;
        while (waiting.Count > 0 || jobs.Values.Any(static job => job.IsActive))
        {
            Job[] running = [.. (await session.PollAsync(node => node.ArchiveStatusAsync(token), token)).OpenJobs
                .Where(static job => job is { IsActive: true, Restore: not null })];
            foreach ((RestoreStep step, Job job) in jobs.Where(static one => one.Value.IsActive).ToArray())
            {
                jobs[step] = Array.Find(running, one => one.Id.Equals(job.Id))
                    ?? await session.RefreshAsync(job, token);
                session.ReportDelay(jobs[step]);
            }

            for (int count = running.Length; count < Limits.RestoresMax && waiting.Count > 0; count++)
            {
                RestoreStep step = waiting.Dequeue();
                try
                {
                    jobs[step] = await session.Admin.BeginRestoreAsync(
                        new() { Source = step.Source, TargetName = step.Table.Name, WithSettings = true }, token);
                }
                catch (AdminException e)
                {
                    Fail(step.Table.Name, $"{step.Table.Name}: {e.Message}");
                }
            }

            long bytes = jobs.Values.Sum(JobView.Bytes);
            long expected = waiting.Count > 0 ? 0 : jobs.Values.Sum(
                static job => job.IsActive ? job.ExpectedBytes : JobView.Bytes(job));
            double rate = (bytes - before) / Math.Max(1, session.Progress.Seconds - begun);
            session.Progress.Show(() => $"{jobs.Values.Count(static job => !job.IsActive)} of {total} tables, "
                + JobView.Progress(bytes, expected, rate));
            await session.PauseAsync(token);
        }
    }

    /// <returns>Whether the table is restored with all its settings.</returns>
    private async Task<bool> FinishAsync(RestoreStep step, Job job, CancellationToken token)
    {
        if (job.Phase != JobPhase.Completed)
        {
            Job? backup = cluster.Backups
                .Where(one => one.Table.TableUuid == step.Table.TableUuid && !one.Id.Equals(step.Source.Backup))
                .MaxBy(static one => one.Time);
            Fail(step.Table.Name, BackupSession.FailureOf(job) + (backup is null ? ""
                : $" The table also has the backup {backup.Id.Name} of {JobView.Time(JobView.TimeMs(backup))}."));
            return false;
        }

        TableDefinition table = step.Table;
        report.AddTable(table.Name, job.Items, step.Origin);
        LostTable lost = cluster.Tables.FirstOrDefault(one => one.Table.Id == table.Id) ?? new() { Table = table };
        _tableSettings.AddRange(_omitted.Of(lost));
        table = lost.HasStreamPolicy ? new TableDefinition(table) { Stream = null } : table;
        try
        {
            await new RestoredSettings(session, table).ApplyAsync(job.Restore, lost.StreamTags, token);
        }
        catch (Exception e) when (e is DynaException or AdminException)
        {
            Fail(table.Name, $"{table.Name} has its items, but not all of its settings: {e.Message}");
            return false;
        }

        if (RestoredSettings.TtlAttributeOf(table) is { } attribute)
        {
            report.Note($"{table.Name}: TTL uses the attribute {attribute}; "
                + (RestoredSettings.TtlAttributeOf(job.Table) == attribute
                    ? $"{job.ExpiredItems:N0} items have expired and will be deleted."
                    : "expired items will be deleted. They are not counted, because the backup is older."));
        }

        return true;
    }

    private void Fail(string? table, string reason) => report.Add(new LeftOut(LeftOutKind.Failed, table, reason));
}
