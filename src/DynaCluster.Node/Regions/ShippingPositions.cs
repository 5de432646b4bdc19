using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Regions;

/// <summary>
/// The replication progress of a table's destination regions: one record per region in the group's state. A position
/// starts at the log entry whose schema adds the destination. Writes from then on are shipped from the change log, and
/// older data is copied.
/// </summary>
internal static class ShippingPositions
{
    /// <summary>
    /// Reads a region's record from the applied state; null if the region is not a destination of the table.
    /// </summary>
    public static ShippingRecord? Read(PartitionState state, uint table, uint region)
        => Decode(state.Get(ColumnFamily.Meta, ChangeKeys.Shipping(table, region)));

    /// <param name="stored">The stored bytes; null if there is no record.</param>
    public static ShippingRecord? Decode(ReadOnlyMemory<byte>? stored)
        => stored is { IsEmpty: false } bytes ? ShippingRecord.Parser.ParseFrom(bytes.Span) : null;

    /// <summary>
    /// The offset before which all regions have a table's changes; null if no other region has the table.
    /// </summary>
    public static ChangeOffset? Confirmed(PartitionState state, TableSchema? schema)
    {
        ChangeOffset? least = null;
        foreach (DestinationSchema destination in schema?.Replication?.Destinations ?? [])
        {
            ChangeOffset place = LogOf(Read(state, schema!.Id, destination.Region)?.Place);
            least = least is null || place < least ? place : least;
        }

        return least;
    }

    public static ChangeOffset LogOf(ShippingPlace? place) => ChangePositions.PlaceOf(place?.Log);

    /// <summary>
    /// Merges two checkpoints that began at the same log index, keeping the furthest progress of each.
    /// </summary>
    public static ShippingPlace Further(ShippingPlace one, ShippingPlace other)
    {
        Invariant.That(one.Begun == other.Begun);
        ShippingPlace further = (LogOf(one) >= LogOf(other) ? one : other).Clone();
        further.Copied = one.Copied || other.Copied;
        further.CopiedItems = Math.Max(one.CopiedItems, other.CopiedItems);
        if (further.Copied)
        {
            further.CopiedTo = ByteString.Empty;
        }
        else
        {
            bool isOneFurther = one.CopiedTo.Span.SequenceCompareTo(other.CopiedTo.Span) > 0;
            further.CopiedTo = isOneFurther ? one.CopiedTo : other.CopiedTo;
        }

        return further;
    }

    /// <summary>Creates a checkpoint from which changes are shipped, starting at a log entry.</summary>
    /// <param name="begun">The entry's log index. All changes of earlier entries have lower indexes.</param>
    /// <param name="totals">The table's totals, including everything before that entry.</param>
    public static ShippingPlace Begin(ulong membership, long begun, TableTotals totals) => new()
    {
        Membership = membership,
        Log = new ChangePosition { Index = begun },
        Begun = begun,
        PassedChanges = (ulong)totals.Count(TableTotals.ChangeLog),
        PassedBytes = (ulong)totals.Bytes(TableTotals.ChangeLog),
    };

    /// <summary>
    /// Resets a region's checkpoint: the region gets the data that it lacks by copying, and changes from a log entry
    /// on. Its floor stays, and so retains the tombstones that the copy needs. A settled lane has not stored its floor,
    /// and gets a recent one.
    /// </summary>
    /// <param name="clock">The group's clock, advanced to at least its node's time.</param>
    /// <inheritdoc cref="Begin(ulong, long, TableTotals)"/>
    public static ShippingRecord GiveUp(ShippingRecord stored, long begun, TableTotals totals, ulong clock) => new()
    {
        Place = Begin(stored.Place.Membership, begun, totals),
        Floor = stored is { Place.Copied: true, Detached: false }
            && (long)stored.Place.PassedChanges == totals.Count(TableTotals.ChangeLog)
                ? Math.Max(stored.Floor, clock - HybridTime.Of((long)Limits.ShippingIdlePause.TotalMilliseconds))
                : stored.Floor,
        Mark = clock,
        Detached = true,
    };

    /// <summary>
    /// Adds to a schema's entry the creation and deletion of its destinations' checkpoints, so that all replicas apply
    /// them alike. When a region has left, its last writes may have reached only some of the others, and it will never
    /// send them to the rest. The remaining regions are therefore compared with each other (hazard 10).
    /// </summary>
    public static void Change(EntryWriter writer, SchemaChange change)
    {
        if (change.After is not { } after)
        {
            return; // the records of a dropped table are deleted with it
        }

        (LeaderEpoch epoch, TableSchema? before, long index) = (change.Epoch, change.Before, change.Index);
        IReadOnlyList<DestinationSchema> wanted = after.Replication?.Destinations ?? [];
        bool hasLeft = false;
        foreach (DestinationSchema known in before?.Replication?.Destinations ?? [])
        {
            hasLeft |= !wanted.Any(one => one.Region == known.Region && one.Membership == known.Membership);
            if (!wanted.Any(one => one.Region == known.Region))
            {
                writer.Delete(ColumnFamily.Meta, ChangeKeys.Shipping(after.Id, known.Region));
            }
        }

        foreach (DestinationSchema destination in wanted)
        {
            byte[] key = ChangeKeys.Shipping(after.Id, destination.Region);
            ShippingRecord? stored = Decode(epoch.Newest(RecordKind.ShippingPlace, key));
            if (stored?.Place.Membership != destination.Membership)
            {
                writer.Put(ColumnFamily.Meta, key, Begin(destination, epoch, after.Id, index).ToByteArray());
            }
            else if (hasLeft && after.OwnerEpoch == 0) // a mirror has no writes of its own (hazard G20)
            {
                ShippingRecord begun = GiveUp(stored, index, epoch.TotalsOf(after.Id), epoch.Clock.Advance());
                writer.Put(ColumnFamily.Meta, key, begun.ToByteArray());
            }
        }
    }

    private static ShippingRecord Begin(DestinationSchema destination, LeaderEpoch epoch, uint table, long index)
    {
        ulong now = epoch.Clock.Advance();
        ShippingPlace place = Begin(destination.Membership, index, epoch.TotalsOf(table));
        place.Copied = destination.Copied == CopiedItems.None;

        // If there is nothing to copy, the region lacks no earlier write, so its floor starts at the current time.
        return new ShippingRecord { Place = place, Floor = place.Copied ? now : 0, Mark = now };
    }
}
