using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Rules;

/// <summary>The catalog's rules for usage records: one for each table and UTC day. Every change may be repeated.
/// </summary>
public static class UsageRules
{
    /// <summary>DynamoDB splits a partition of this size.</summary>
    private const long RangeBytesMax = 10L * 1024 * 1024 * 1024;

    public const long HourMs = 3_600_000;
    public const long DayMs = 24 * HourMs;

    /// <summary>A repetition arrives within seconds, long before so many other processes have booked.</summary>
    private const int BookersMax = 256;

    /// <summary>Longer than the time between two bookings of a node.</summary>
    private const int MinutesKept = 15;

    /// <summary>After a longer gap the cluster was down, and is not billed for that time.</summary>
    private const long SampleGapMsMax = HourMs / 2;

    internal static void Book(CatalogEdit edit, UsageBooking booking)
    {
        UsageState state = ReadState(edit);
        LastBooking? booker = state.Bookers.FirstOrDefault(one => one.Process == booking.Process);
        if (booker?.Sequence >= booking.Sequence)
        {
            return;
        }

        if (booker is not null || state.Bookers.Count == BookersMax)
        {
            state.Bookers.Remove(booker ?? state.Bookers[0]);
        }

        state.Bookers.Add(new LastBooking { Process = booking.Process, Sequence = booking.Sequence });
        foreach (TableUsage table in booking.Tables)
        {
            Change(edit, state, CatalogKeys.Usage((uint)(booking.SinceMs / DayMs), table.Table), record =>
            {
                (record.Table, record.Name) = (table.Table, table.Name);
                foreach (ResourceUsage resource in table.Resources)
                {
                    Add(ResourceOf(record, resource.Index), resource, booking.SinceMs);
                }
            });
        }

        AddMinutes(state, booking.Minutes);
        edit.Store([.. CatalogKeys.UsageState], state);
    }

    internal static void Sample(CatalogEdit edit, HoldingSamples samples)
    {
        UsageState state = ReadState(edit);
        long until = samples.UntilMs, day = (until - 1) / DayMs;
        foreach (TableHoldings table in samples.Tables)
        {
            Change(edit, state, CatalogKeys.Usage((uint)day, table.Table), record =>
            {
                long from = Math.Max(
                    Math.Max(record.SampledUntilMs, table.CreatedAtMs), Math.Max(day * DayMs, until - SampleGapMsMax));
                (record.Table, record.Name) = (table.Table, table.Name);
                if (until > record.SampledUntilMs)
                {
                    record.SampledUntilMs = until;
                    Hold(record, table, (double)Math.Max(0, until - from) / HourMs);
                }
            });
            NoteSizes(edit, table);
        }

        edit.Store([.. CatalogKeys.UsageState], state);
    }

    internal static void Trim(CatalogEdit edit, UsageTrim trim)
    {
        UsageState state = ReadState(edit);
        foreach (byte[] key in trim.Keys.Select(static key => key.ToByteArray()))
        {
            if (key is [(byte)CatalogRecord.Usage, ..] && edit.Find(key, TableUsage.Parser) is { } record)
            {
                state.Bytes -= key.Length + record.CalculateSize();
                edit.Store(key, null);
            }
        }

        edit.Store([.. CatalogKeys.UsageState], state);
    }

    private static UsageState ReadState(CatalogEdit edit)
        => edit.Find(CatalogKeys.UsageState, UsageState.Parser) ?? new();

    private static void Change(CatalogEdit edit, UsageState state, byte[] key, Action<TableUsage> change)
    {
        TableUsage? known = edit.Find(key, TableUsage.Parser);
        state.Bytes -= known is null ? -key.Length : known.CalculateSize();
        TableUsage record = known ?? new TableUsage();
        change(record);
        state.Bytes += record.CalculateSize();
        edit.Store(key, record);
    }

    private static ResourceUsage ResourceOf(TableUsage record, string index)
        => FindOrAdd(record.Resources, one => one.Index == index, () => new ResourceUsage { Index = index });

    private static T FindOrAdd<T>(IList<T> list, Func<T, bool> matches, Func<T> create)
        where T : class, IMessage
    {
        if (list.FirstOrDefault(matches) is not { } found)
        {
            list.Add(found = create());
        }

        return found;
    }

    private static void Add(ResourceUsage sum, ResourceUsage added, long atMs)
    {
        foreach (OperationUsage one in added.Operations)
        {
            OperationUsage own = FindOrAdd(
                sum.Operations, other => other.Operation == one.Operation, () => new() { Operation = one.Operation });
            own.Requests += one.Requests;
            own.Throttled += one.Throttled;
            own.ReadHalves += one.ReadHalves;
            own.WriteHalves += one.WriteHalves;
            own.SavedReadHalves += one.SavedReadHalves;
            own.VectorBytes += one.VectorBytes;
        }

        sum.Reads = Add(sum.Reads, added.Operations.Sum(static one => one.ReadHalves), atMs);
        sum.Writes = Add(sum.Writes, added.Operations.Sum(static one => one.WriteHalves), atMs);
    }

    private static WindowPeaks? Add(WindowPeaks? peaks, long halves, long atMs)
    {
        if (halves == 0)
        {
            return peaks;
        }

        peaks ??= new WindowPeaks();
        long window = atMs / Limits.UsageWindowMs;
        if (window >= peaks.Window) // a late booking for an earlier window is compared by itself
        {
            halves += window == peaks.Window ? peaks.Halves : 0;
            (peaks.Window, peaks.Halves) = (window, halves);
        }

        int hour = (int)(atMs % DayMs / HourMs);
        peaks.Hours.Add(Enumerable.Repeat(0L, Math.Max(0, hour + 1 - peaks.Hours.Count)));
        peaks.Hours[hour] = Math.Max(peaks.Hours[hour], halves);
        return peaks;
    }

    private static void AddMinutes(UsageState state, IEnumerable<MinuteTotal> minutes)
    {
        foreach (MinuteTotal added in minutes)
        {
            MinuteTotal sum = FindOrAdd(
                state.Minutes, one => one.Minute == added.Minute, () => new() { Minute = added.Minute });
            state.PeakReadHalves = Math.Max(state.PeakReadHalves, sum.ReadHalves += added.ReadHalves);
            state.PeakWriteHalves = Math.Max(state.PeakWriteHalves, sum.WriteHalves += added.WriteHalves);
            if (state.Minutes.Count > MinutesKept)
            {
                state.Minutes.Remove(state.Minutes.MinBy(static one => one.Minute));
            }
        }
    }

    private static void Hold(TableUsage record, TableHoldings table, double hours)
    {
        foreach (ResourceUsage resource in record.Resources)
        {
            resource.Latest = null; // an index may have been deleted
        }

        foreach (Holdings holdings in table.Resources)
        {
            ResourceUsage resource = ResourceOf(record, holdings.Index);
            HoldingHours total = resource.Total ??= new HoldingHours();
            resource.Latest = new Holdings(holdings) { Index = "" };
            total.Hours += table.IsDeleted ? 0 : hours;
            total.ReadUnits += holdings.ReadUnits * hours;
            total.WriteUnits += holdings.WriteUnits * hours;
            total.StoredBytes += holdings.StoredBytes * hours;
            total.BackupBytes += holdings.BackupBytes * hours;
            total.RecoveryBytes += holdings.RecoveryBytes * hours;
        }
    }

    /// <summary>Strict mode cuts a large table into more key ranges.</summary>
    private static void NoteSizes(CatalogEdit edit, TableHoldings sample)
    {
        if (sample.Resources.All(static holdings => holdings.StoredBytes <= RangeBytesMax)
            || edit.FindTable(sample.Name) is not { } table || table.Id != sample.Table)
        {
            return;
        }

        TableDefinition before = table.Clone();
        foreach (Holdings holdings in sample.Resources.Where(static holdings => holdings.StoredBytes > RangeBytesMax))
        {
            CapacityState? state = CapacityResource.Find(table, holdings.Index)?.EditState();
            state?.RangesBySize = Math.Max(state.RangesBySize, ((holdings.StoredBytes - 1) / RangeBytesMax) + 1);
        }

        if (!table.Equals(before))
        {
            edit.Store(table);
        }
    }
}
