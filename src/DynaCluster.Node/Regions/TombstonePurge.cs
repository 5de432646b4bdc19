using DynaCluster.Model;
using DynaCluster.Model.Items;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using DynaCluster.Telemetry;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Regions;

/// <summary>Deletes the next tombstones that are due, up to as many as fit in one log entry.</summary>
/// <param name="from">The key in the purge schedule at which to start.</param>
/// <param name="horizon">A hybrid timestamp; tombstones recorded after it are kept.</param>
internal sealed class TombstonePurge(TableVersion table, byte[] from, ulong horizon, ILogger events)
    : GroupWrite<PurgeAnswer>
{
    /// <summary>Tombstones that one log entry purges.</summary>
    private const int TombstonesPurgedMax = 512;

    private readonly List<(byte[] ScheduleKey, byte[] Mark, byte[] Key, Prefetched Tombstone)> _found = [];
    private int _bytes;

    public override TableVersion Table => table;

    public override int Bytes => _bytes;

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
    {
        _found.Clear();
        _bytes = 0;
        long tag = state.AppliedIndex;
        using IStorageCursor cursor = state.OpenCursor(
            ColumnFamily.LocalIndex, from, TombstoneKeys.TurnEdge(table.Table, horizon + 1), reverse: false);
        while (_found.Count < TombstonesPurgedMax && _bytes < Limits.EntryBytesMax / 2 && cursor.MoveNext())
        {
            byte[] scheduleKey = cursor.Key.ToArray();
            byte[] key = TombstoneKeys.OfTurn(scheduleKey);
            _found.Add((
                scheduleKey, cursor.Value.ToArray(), key,
                new Prefetched(tag, state.Read(ColumnFamily.LocalIndex, key))));
            _bytes += scheduleKey.Length + key.Length;
        }
    }

    public override void Evaluate(Evaluation evaluation)
    {
        string step = $"purge a tombstone of the table with id {table.Table}";
        foreach ((byte[] scheduleKey, byte[] mark, byte[] key, Prefetched tombstone) in _found)
        {
            ReadOnlyMemory<byte> now = evaluation.Read(RecordKind.Tombstone, key, tombstone).GetValueOrDefault();
            bool isCurrent = now.Span.SequenceEqual(mark);
            if (events.Allows(
                !isCurrent || ItemHeader.Read(mark).Stamp.Time <= horizon, step,
                "a delete after the horizon keeps its tombstone"))
            {
                if (isCurrent)
                {
                    evaluation.Delete(RecordKind.Tombstone, key);
                }

                evaluation.Delete(RecordKind.TombstoneTurn, scheduleKey);
            }

            tombstone.Value?.Dispose();
        }

        Decide(new PurgeAnswer(null, _found.Count == 0 ? null : [.. _found[^1].ScheduleKey, 0]));
        _found.Clear();
    }

    protected override PurgeAnswer Failure(RequestError error) => new(error, null);
}

/// <param name="Error">Null on success.</param>
/// <param name="Next">The key to continue from; null if nothing was left.</param>
internal sealed record PurgeAnswer(RequestError? Error, byte[]? Next);
