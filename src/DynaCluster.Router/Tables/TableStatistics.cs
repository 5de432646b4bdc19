using System.Collections.Concurrent;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tables;

/// <summary>Collects a table's item counts and sizes from all groups. Thread-safe.</summary>
internal sealed class TableStatistics(RouterContext context)
{
    private readonly ConcurrentDictionary<(uint Table, uint Group), TableStatisticsResponse> _lastAnswers = new();

    /// <summary>A group without a leader contributes its last known counts: DescribeTable must keep working, and a
    /// count of zero would look like data loss.</summary>
    public async ValueTask<TableCounts> CountAsync(TableDefinition table, CancellationToken token)
    {
        var counts = new TableCounts();
        if (table.Status is TableStatus.Creating or TableStatus.Deleting || context.Partitions.Map is not { } map)
        {
            return counts;
        }

        TableStatisticsResponse?[] answers = await Task.WhenAll(
            map.Owners.Select(one => AskAsync(table, one.Group, one.Epoch, token))).OnContext();
        if (context.Partitions.Map.Count > map.Count)
        {
            return await CountAsync(table, token); // a group has split
        }

        foreach (TableStatisticsResponse answer in answers.OfType<TableStatisticsResponse>())
        {
            counts.Add(answer);
        }

        if (_lastAnswers.Count > 2 * Limits.TablesMax * map.Count)
        {
            ForgetDeletedTables();
        }

        return counts;
    }

    /// <returns>Null if no replica can be reached and none has answered before.</returns>
    private async Task<TableStatisticsResponse?> AskAsync(
        TableDefinition table, uint group, ulong epoch, CancellationToken token)
    {
        Target target = new() { Group = group, RangeEpoch = epoch, Table = table.Id, SchemaVersion = table.Version };
        Outcome<TableStatisticsResponse> answer =
            await context.Partitions.AskAsync(new TableStatisticsRequest { Target = target }, token);
        if (answer.Error is { Status: >= 500 })
        {
            answer = await context.Partitions.AskAsync(
                new TableStatisticsRequest { Target = target, AcceptsStale = true }, token);
        }

        return answer.Error is null
            ? _lastAnswers[(table.Id, group)] = answer.Value
            : _lastAnswers.GetValueOrDefault((table.Id, group));
    }

    private void ForgetDeletedTables()
    {
        foreach ((uint Table, uint Group) key in _lastAnswers.Keys)
        {
            if (context.Catalog.Current.Tables.Find(key.Table) is null)
            {
                _lastAnswers.TryRemove(key, out _);
            }
        }
    }
}
