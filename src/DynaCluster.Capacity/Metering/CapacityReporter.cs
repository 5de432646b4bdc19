using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Capacity.Metering;

/// <summary>
/// Sends the running totals of the tables that this process uses to their coordinators, and applies the grants. No
/// request waits for it. Each group gets one message for all of its tables that are due.
/// </summary>
internal sealed class CapacityReporter(TableMeters meters, CapacityContext context) : BackgroundTask(context.Failed)
{
    private const int TablesPerMessageMax = 256;

    /// <summary>Reports that are due so soon go with those that are due now.</summary>
    private const int GatheringMs = 5;

    private readonly Lock _lock = new();
    private readonly List<Task> _sending = [];

    /// <summary>Reports every table that is in use now, and waits for the answers.</summary>
    public Task FlushAsync(CancellationToken token) => Task.WhenAll(SendDue(long.MaxValue)).WaitAsync(token);

    protected override async Task ActAsync()
    {
        Task[] sending = SendDue(meters.NowMs + GatheringMs);
        long dueMs = meters.Active.Select(static meter => meter.DueMs).DefaultIfEmpty(long.MaxValue).Min();
        TimeSpan wait = dueMs == long.MaxValue
            ? Timeout.InfiniteTimeSpan
            : TimeSpan.FromMilliseconds(Math.Max(1, dueMs - meters.NowMs));
        using (context.Time.CreateTimer(_ => meters.Changed.Set(), null, wait, Timeout.InfiniteTimeSpan))
        using (Stopping.Register(meters.Changed.Set))
        {
            await meters.Changed.WaitAsync();
        }

        if (Stopping.IsCancellationRequested)
        {
            await Task.WhenAll(sending);
        }
    }

    /// <returns>All reports that are unanswered.</returns>
    private Task[] SendDue(long untilMs)
    {
        CatalogSnapshot catalog = context.Catalog.Current;
        List<(TableMeter Meter, TableReport Report)> due = [];
        foreach (TableMeter meter in meters.Active.Where(meter => meter.DueMs <= untilMs))
        {
            if (catalog.Find(meter.Definition.Id) is null)
            {
                meters.SetActive(meter, isActive: false);
            }
            else if (meter.Follow(catalog).TakeReport() is { } report)
            {
                due.Add((meter, report));
            }
        }

        Task[] started =
        [
            .. due.OrderBy(static one => one.Report.Table)
                .GroupBy(one => CapacityContext.GroupOf(catalog.Map!, one.Report.Table)) // there are tables
                .SelectMany(group => group.Chunk(TablesPerMessageMax).Select(some => SendAsync(group.Key, some))),
        ];
        lock (_lock)
        {
            _sending.Add(Task.WhenAll(started));
            _sending.RemoveAll(static task => task.IsCompleted);
            return [.. _sending];
        }
    }

    private async Task SendAsync(uint group, (TableMeter Meter, TableReport Report)[] tables)
    {
        try
        {
            Dictionary<uint, TableGrant> grants = await AskAsync(group, tables.Select(static one => one.Report));
            foreach ((TableMeter meter, TableReport report) in tables)
            {
                meter.Accept(report, grants.GetValueOrDefault(report.Table));
            }

            meters.Changed.Set();
        }
        catch (OperationCanceledException) when (Stopping.IsCancellationRequested)
        {
            // The node is stopping.
        }
        catch (Exception fault)
        {
            context.Failed(fault);
        }
    }

    private async Task<Dictionary<uint, TableGrant>> AskAsync(uint group, IEnumerable<TableReport> reports)
    {
        CapacityRequest request = new()
        {
            Group = group,
            RangeEpoch = context.Catalog.Current.Map?.EpochOf(group) ?? 0, // a rejection names the group's splits
            Reports = new CapacityReports { Process = context.Process, Tables = { reports } },
        };
        Outcome<CapacityResponse> answer = await context.WithDeadlineAsync<CapacityResponse>(
            async deadline => await context.Channel.AskAsync(request, deadline), Stopping);
        return answer.Error is null ? answer.Value.Grants.ToDictionary(static one => one.Table) : [];
    }
}
