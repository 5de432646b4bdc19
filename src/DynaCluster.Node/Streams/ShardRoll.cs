using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Streams;

/// <summary>
/// Closes the open shard of a table's stream and opens its child. Does nothing if the shard is no longer open.
/// </summary>
/// <param name="table">The table, at the schema version that has the stream.</param>
/// <param name="start">The log index at which the shard to close starts.</param>
internal sealed class ShardRoll(TableVersion table, uint stream, long start) : GroupWrite<ChangeAnswer>
{
    public override TableVersion Table => table;

    public override int Bytes => sizeof(long);

    /// <summary>
    /// This write must begin its entry, so that no change of the table lies between the shard boundary and this write.
    /// </summary>
    public override bool BeginsEntry => true;

    public override void Evaluate(Evaluation evaluation)
    {
        Decide(new ChangeAnswer(null));
        if (evaluation.Schema.Stream is not { } schema || schema.Id != stream
            || evaluation.Shards.FindOpen(table.Table, stream) is not { } open || open.StartIndex != start)
        {
            return;
        }

        var edge = new ShardEdge(evaluation.NextIndex, evaluation.Now.ToUnixTimeMilliseconds());
        foreach ((byte[] key, byte[] value) in ShardRegistry.Roll(table.Table, schema, open, edge))
        {
            evaluation.Put(RecordKind.Shard, key, value);
        }
    }

    protected override ChangeAnswer Failure(RequestError error) => new(error);
}
