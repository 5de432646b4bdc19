using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf.Collections;

namespace DynaCluster.Placement.Rules;

/// <summary>Changes the provisioned units of a table or GSI, and limits decreases in strict mode.</summary>
public static class UnitChanges
{
    private const int FreeDecreases = 4;
    private const int SwitchesPerDay = 4;
    private const long HourMs = 3_600_000;
    private const long DayMs = 24 * HourMs;

    /// <summary>Up to four decreases are allowed within an hour of the day's first one. After that, one is allowed if
    /// the last hour had none.</summary>
    /// <returns>Null if strict mode allows a decrease now.</returns>
    public static ApiError? CheckDecrease(CapacityResource resource, DateTimeOffset now)
    {
        (long count, long day, long last) = resource.Index is { } index
            ? (index.DecreasesToday, index.DecreasesDay, index.LastDecreaseAtMs)
            : (resource.Table.DecreasesToday, resource.Table.DecreasesDay, resource.Table.LastDecreaseAtMs);
        long ms = now.ToUnixTimeMilliseconds();
        return day != ms / DayMs || ms - last >= HourMs
            || (count < FreeDecreases && ms - resource.State.FirstDecreaseAtMs < HourMs)
            ? null
            : ApiErrors.TooManyDecreases(
                count, DateTimeOffset.FromUnixTimeMilliseconds(last),
                DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(last + HourMs, (day + 1) * DayMs)));
    }

    /// <summary>The limits of strict mode on a whole UpdateTable request.</summary>
    internal static ApiError? Check(TableDefinition table, UpdateTableChange change, DateTimeOffset now)
    {
        CapacityResource own = new(table);
        if (change is { HasBillingMode: true, BillingMode: BillingMode.PayPerRequest } && !own.IsOnDemand)
        {
            return own.State.OnDemandSwitchesMs.Count(at => now.ToUnixTimeMilliseconds() - at < DayMs) >= SwitchesPerDay
                ? ApiErrors.TooManyOnDemandSwitches
                : null;
        }

        ApiError? Check(CapacityResource resource, long read, long write)
            => (read > 0 && read < resource.Units(isWrite: false)) || (write > 0 && write < resource.Units(true))
                ? CheckDecrease(resource, now)
                : null;
        return change.UpdateIndexes
            .Select(update => CapacityResource.Find(table, update.Name) is { } index
                ? Check(index, update.ReadCapacityUnits, update.WriteCapacityUnits)
                : null)
            .Prepend(Check(own, change.ReadCapacityUnits, change.WriteCapacityUnits))
            .FirstOrDefault(static error => error is not null);
    }

    /// <summary>Sets the units that all replicas share.</summary>
    internal static void Set(CapacityResource resource, long read, long write, DateTimeOffset now)
    {
        (TableDefinition table, GlobalIndexDefinition? index) = resource;
        (long oldRead, long oldWrite) = index is null
            ? (table.ReadCapacityUnits, table.WriteCapacityUnits)
            : (index.ReadCapacityUnits, index.WriteCapacityUnits);
        Count(resource, read > oldRead || write > oldWrite, read < oldRead || write < oldWrite, now);
        if (index is null)
        {
            (table.ReadCapacityUnits, table.WriteCapacityUnits) = (read, write);
        }
        else
        {
            (index.ReadCapacityUnits, index.WriteCapacityUnits) = (read, write);
        }
    }

    /// <summary>Notes the time of an increase, and counts a decrease.</summary>
    internal static void Count(CapacityResource resource, bool isIncrease, bool isDecrease, DateTimeOffset now)
    {
        long ms = now.ToUnixTimeMilliseconds(), today = ms / DayMs;
        (TableDefinition table, GlobalIndexDefinition? index) = resource;
        if (isIncrease)
        {
            _ = index is null ? table.LastIncreaseAtMs = ms : index.LastIncreaseAtMs = ms;
        }

        if (!isDecrease)
        {
            return;
        }

        bool isFirst = (index?.DecreasesDay ?? table.DecreasesDay) != today;
        long count = isFirst ? 1 : (index?.DecreasesToday ?? table.DecreasesToday) + 1;
        if (isFirst)
        {
            resource.EditState().FirstDecreaseAtMs = ms;
        }

        if (index is null)
        {
            (table.DecreasesToday, table.DecreasesDay, table.LastDecreaseAtMs) = (count, today, ms);
        }
        else
        {
            (index.DecreasesToday, index.DecreasesDay, index.LastDecreaseAtMs) = (count, today, ms);
        }
    }

    internal static void CountSwitchToOnDemand(TableDefinition table, DateTimeOffset now)
    {
        RepeatedField<long> switches = new CapacityResource(table).EditState().OnDemandSwitchesMs;
        switches.Add(now.ToUnixTimeMilliseconds());
        if (switches.Count > SwitchesPerDay)
        {
            switches.RemoveAt(0);
        }
    }

    /// <summary>The warm throughput never falls, whatever happens to the units or the billing mode.</summary>
    internal static void KeepWarm(TableDefinition before, TableDefinition table)
    {
        foreach (CapacityResource old in CapacityResource.AllOf(before))
        {
            CapacityResource.Find(table, old.Id)?.RaiseWarmUnits(old.WarmUnits(false), old.WarmUnits(true));
        }
    }
}
