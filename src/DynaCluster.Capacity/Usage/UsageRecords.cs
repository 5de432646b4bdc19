using System.Buffers.Binary;
using DynaCluster.Capacity.Metering;
using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;

namespace DynaCluster.Capacity.Usage;

/// <summary>Reads the usage records from the applied state of the catalog's group.</summary>
internal static class UsageRecords
{
    /// <summary>Above this total size, the oldest usage records are deleted.</summary>
    private const long UsageBytesMax = 64 * 1024 * 1024;

    private const int RowsMax = 10_000;
    private const int KeysPerTrim = 500;

    /// <summary>The utilization at which auto scaling holds a table by default.</summary>
    private const double Utilization = 0.7;

    public static UsageResponse Query(PartitionState state, UsageRequest request, long nowMs)
    {
        long today = nowMs / UsageRules.DayMs, first = Math.Max(0, today - request.Days + 1);
        UsageResponse response = new() { FromMs = first * UsageRules.DayMs };
        Dictionary<(string Table, string Index, string Operation), UsageRow> rows = [];
        UsageRow RowOf(string table, string index, string operation)
        {
            (string, string, string) key = request.By switch
            {
                UsageGrouping.Table => (table, "", ""),
                UsageGrouping.Index => (table, index, ""),
                UsageGrouping.Operation => ("", "", operation),
                _ => ("", "", ""),
            };
            if (rows.Count >= RowsMax && !rows.ContainsKey(key))
            {
                (key, response.IsCut) = (("*", "", ""), true);
            }

            return rows.GetValueOrDefault(key) ?? (rows[key] = new UsageRow
            {
                Table = key.Item1,
                Index = key.Item2,
                Operation = key.Item3,
                Held = new HoldingHours(),
                Latest = new Holdings(),
            });
        }

        Dictionary<(uint Day, string Table), double> hours = []; // tests create a table of one name many times
        using IStorageCursor cursor = Open(state, (uint)first);
        while (cursor.MoveNext())
        {
            TableUsage record = TableUsage.Parser.ParseFrom(cursor.Value);
            bool isToday = DayOf(cursor.Key) == today;
            foreach (ResourceUsage resource in
                request.Table.Length == 0 || request.Table == record.Name ? record.Resources : [])
            {
                (uint, string) day = (DayOf(cursor.Key), record.Name);
                hours[day] = hours.GetValueOrDefault(day) + (resource.Index == "" ? resource.Total?.Hours ?? 0 : 0);
                AddHoldings(RowOf(record.Name, resource.Index, ""), resource, isToday);
                foreach (OperationUsage operation in resource.Operations)
                {
                    Add(RowOf(record.Name, resource.Index, operation.Operation), operation);
                }
            }
        }

        response.Hours = hours.GroupBy(static one => one.Key.Day).Sum(static day => day.Max(static one => one.Value));
        response.Rows.Add(rows.Values.OrderBy(static row => row.Table == "*")
            .ThenBy(static row => $"{row.Table} {row.Index} {row.Operation}", StringComparer.Ordinal));
        return response;
    }

    /// <summary>The state of the records, and some of those that must be deleted.</summary>
    public static CapacityResponse FindOldest(PartitionState state, long nowMs, long bytesMax = UsageBytesMax)
    {
        CapacityResponse response = new()
        {
            UsageState = UsageState.Parser.ParseFrom(state.Get(ColumnFamily.Catalog, CatalogKeys.UsageState) ?? []),
            Trim = new UsageTrim(),
        };
        long excess = response.UsageState.Bytes - bytesMax;
        using IStorageCursor cursor = Open(state, 0);
        while (response.Trim.Keys.Count < KeysPerTrim && cursor.MoveNext()
            && (excess > 0 || DayOf(cursor.Key) <= (nowMs / UsageRules.DayMs) - Limits.UsageDaysMax))
        {
            response.Trim.Keys.Add(ByteString.CopyFrom(cursor.Key));
            excess -= cursor.Key.Length + cursor.Value.Length;
        }

        return response;
    }

    private static IStorageCursor Open(PartitionState state, uint firstDay) => state.OpenCursor(
        ColumnFamily.Catalog, CatalogKeys.Usage(firstDay, 0), [(byte)CatalogRecord.Usage + 1], reverse: false);

    private static uint DayOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt32BigEndian(key[1..]);

    private static void Add(UsageRow row, OperationUsage usage)
    {
        bool isReplicated = usage.Operation == nameof(MeteredOperation.Replication);
        row.Requests += usage.Requests;
        row.Throttled += usage.Throttled;
        row.ReadUnits += usage.ReadHalves / 2.0;
        row.SavedReadUnits += usage.SavedReadHalves / 2.0;
        row.WriteUnits += isReplicated ? 0 : usage.WriteHalves / 2.0;
        row.ReplicatedWriteUnits += isReplicated ? usage.WriteHalves / 2.0 : 0;
        row.StreamReads += usage.Operation == nameof(MeteredOperation.GetRecords) ? usage.Requests : 0;
        bool isSearch = usage.Operation == nameof(MeteredOperation.SearchVectors);
        row.VectorSearchBytes += isSearch ? usage.VectorBytes : 0;
        row.VectorWriteBytes += isSearch ? 0 : usage.VectorBytes;
    }

    private static void AddHoldings(UsageRow row, ResourceUsage resource, bool isToday)
    {
        HoldingHours total = resource.Total ?? new HoldingHours();
        row.Held.Hours += total.Hours;
        row.Held.ReadUnits += total.ReadUnits;
        row.Held.WriteUnits += total.WriteUnits;
        row.Held.StoredBytes += total.StoredBytes;
        row.Held.BackupBytes += total.BackupBytes;
        row.Held.RecoveryBytes += total.RecoveryBytes;
        row.NeededReadUnitHours += NeededUnitHours(resource.Reads, total.Hours);
        row.NeededWriteUnitHours += NeededUnitHours(resource.Writes, total.Hours);
        if (isToday && resource.Latest is { } latest)
        {
            row.Latest.ReadUnits += latest.ReadUnits;
            row.Latest.WriteUnits += latest.WriteUnits;
            row.Latest.StoredBytes += latest.StoredBytes;
            row.Latest.BackupBytes += latest.BackupBytes;
            row.Latest.RecoveryBytes += latest.RecoveryBytes;
        }
    }

    /// <summary>An hour without requests still needs one unit. If the table existed for only a part of its busy hours,
    /// they count in proportion, but for at least one window each.</summary>
    private static double NeededUnitHours(WindowPeaks? peaks, double hours)
    {
        long[] busy = [.. peaks?.Hours.Where(static halves => halves > 0) ?? []];
        double part = Math.Clamp(hours / Math.Max(1, busy.Length), (double)Limits.UsageWindowMs / UsageRules.HourMs, 1);
        return (part * busy.Sum(static halves => Math.Ceiling(halves / 2.0 / Limits.BurstSeconds / Utilization)))
            + Math.Max(0, hours - busy.Length);
    }
}
