using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Sequencing;

/// <summary>Reads the records of the Meta column family from the applied state.</summary>
internal static class MetaRecords
{
    /// <param name="kind">Must be a kind that does not share its first key byte with another kind.</param>
    public static List<(byte[] Key, T Record)> All<T>(PartitionState state, RecordKind kind, MessageParser<T> parser)
        where T : IMessage<T>
        => Read(state, MetaKeys.All(kind), parser);

    public static List<(byte[] Key, T Record)> Read<T>(
        PartitionState state, (byte[] Low, byte[] High) range, MessageParser<T> parser)
        where T : IMessage<T>
    {
        List<(byte[], T)> records = [];
        using IStorageCursor cursor = state.OpenCursor(ColumnFamily.Meta, range.Low, range.High, reverse: false);
        while (cursor.MoveNext())
        {
            records.Add((cursor.Key.ToArray(), parser.ParseFrom(cursor.Value)));
        }

        return records;
    }
}
