using DynaCluster.Capacity.Coordinating;
using DynaCluster.Capacity.Metering;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Usage;

/// <summary>
/// Adds what this process has counted to the catalog's usage records, at the end of each five-minute window. A booking
/// has a sequence number and is repeated until it is confirmed, so it counts exactly once whatever leaders change.
/// </summary>
internal sealed class UsageBooker(TableMeters meters, CapacityContext context) : BackgroundTask(context.Failed)
{
    /// <summary>Keeps a booking's log entry far below the limit, even if each table has all of its GSIs.</summary>
    private const int ResourcesPerBookingMax = 200;

    private readonly Lock _lock = new();
    private readonly Queue<UsageBooking> _unconfirmed = new();
    private readonly List<MinuteTotal> _minutes = [];
    private long _sequence;
    private long _sinceMs = context.UnixMs;

    /// <summary>The units of all meters at the end of the last minute, less those of meters that are gone.</summary>
    private (long Reads, long Writes) _counted;

    /// <summary>Books everything that was counted before the call.</summary>
    /// <returns>False if the catalog has not confirmed it.</returns>
    public async Task<bool> BookAsync(CancellationToken token)
    {
        // New bookings wait for the earlier ones, so that an outage does not make the queue grow.
        if (!await SendAsync(token))
        {
            return false;
        }

        Collect();
        return await SendAsync(token);
    }

    protected override async Task ActAsync()
    {
        await context.WaitForNextAsync(MinuteLog.MinuteMs, 0, Stopping);
        long minute = (context.UnixMs + (MinuteLog.MinuteMs / 2)) / MinuteLog.MinuteMs;
        EndMinute(minute - 1);
        if (minute * MinuteLog.MinuteMs % Limits.UsageWindowMs == 0)
        {
            await BookAsync(Stopping);
        }
    }

    private static ResourceUsage? TakeUsage(ResourceMeter resource)
    {
        long Take(int slot)
        {
            long total = resource.Cells.Sum(slot), added = total - (resource.Booked?[slot] ?? 0);
            if (added != 0)
            {
                (resource.Booked ??= new long[Slots.Count])[slot] = total;
            }

            return added;
        }

        ResourceUsage usage = new() { Index = resource.IndexName };
        foreach (MeteredOperation operation in Enum.GetValues<MeteredOperation>())
        {
            OperationUsage added = new()
            {
                Requests = Take(Slots.Requests(operation)),
                Throttled = Take(Slots.Throttled(operation)),
                ReadHalves = Take(Slots.Halves(operation, isWrite: false)),
                WriteHalves = Take(Slots.Halves(operation, isWrite: true)),
                SavedReadHalves = Take(Slots.SavedHalves(operation)),
                VectorBytes = Take(Slots.VectorBytes(operation)),
            };
            if (added.CalculateSize() > 0)
            {
                added.Operation = operation.ToString();
                usage.Operations.Add(added);
            }
        }

        return usage.Operations.Count > 0 ? usage : null;
    }

    private static (long Reads, long Writes) SpentBy(IEnumerable<TableMeter> tables) => tables
        .SelectMany(static table => table.Resources).Aggregate((0L, 0L), static (sum, one)
            => (sum.Item1 + one.Cells.Sum(Slots.Spent(false)), sum.Item2 + one.Cells.Sum(Slots.Spent(true))));

    private void EndMinute(long minute)
    {
        lock (_lock)
        {
            (long reads, long writes) = SpentBy(meters.All);
            if ((reads > _counted.Reads || writes > _counted.Writes) && _minutes.Count < MinuteLog.Length)
            {
                _minutes.Add(new MinuteTotal
                {
                    Minute = minute,
                    ReadHalves = Math.Max(0, reads - _counted.Reads),
                    WriteHalves = Math.Max(0, writes - _counted.Writes),
                });
            }

            _counted = (reads, writes);
        }
    }

    private void Collect()
    {
        lock (_lock)
        {
            List<UsageBooking> bookings = [new() { Minutes = { _minutes } }];
            foreach (TableMeter meter in meters.All)
            {
                if (context.Catalog.Current.Find(meter.Definition.Id) is null)
                {
                    meters.Remove(meter);
                    (long reads, long writes) = SpentBy([meter]);
                    _counted = (_counted.Reads - reads, _counted.Writes - writes);
                }

                TableUsage table = new() { Table = meter.Definition.Id, Name = meter.Definition.Name };
                ResourceUsage[] taken = [.. meter.TakeBookable().Select(TakeUsage).OfType<ResourceUsage>()];
                bool isBooked = TriggerTag.Of(meter.Definition) is null;
                table.Resources.Add(isBooked ? taken : []); // booked later, it would count as one burst
                if (bookings[^1].Tables.Sum(static one => one.Resources.Count) >= ResourcesPerBookingMax)
                {
                    bookings.Add(new UsageBooking());
                }

                bookings[^1].Tables.Add(table.Resources.Count > 0 ? [table] : []);
            }

            foreach (UsageBooking booking in bookings.Where(static one => one.Tables.Count + one.Minutes.Count > 0))
            {
                (booking.Process, booking.Sequence, booking.SinceMs) = (context.Process, ++_sequence, _sinceMs);
                _unconfirmed.Enqueue(booking);
            }

            _minutes.Clear();
            _sinceMs = context.UnixMs + 100; // a timer may fire just before its window ends
        }
    }

    /// <summary>Several callers may send the same booking, which the catalog applies only once.</summary>
    private async Task<bool> SendAsync(CancellationToken token)
    {
        for (UsageBooking? sent = null; Next(sent) is { } booking; sent = booking)
        {
            if (await context.ChangeAsync(new CapacityChange { Booking = booking }, token) is not null)
            {
                return false;
            }
        }

        return true;
    }

    private UsageBooking? Next(UsageBooking? confirmed)
    {
        lock (_lock)
        {
            if (_unconfirmed.TryPeek(out UsageBooking? first) && ReferenceEquals(first, confirmed))
            {
                _unconfirmed.Dequeue();
            }

            return _unconfirmed.TryPeek(out UsageBooking? next) ? next : null;
        }
    }
}
