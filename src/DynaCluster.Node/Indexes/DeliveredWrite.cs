using DynaCluster.Model.Changes;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Indexes;

/// <summary>Stores how far the GSIs have the changes of some tables, so that the next leader need not ask them.
/// </summary>
internal sealed class DeliveredWrite((uint Table, ChangeOffset Offset)[] tables) : GroupWrite<ChangeAnswer>
{
    public const int TablesMax = 1024;

    public override TableVersion Table => default;

    public override int Bytes => tables.Length * 2 * ChangeOffset.KeyLength;

    public override void Evaluate(Evaluation evaluation)
    {
        foreach ((uint table, ChangeOffset offset) in tables.Where(one => !evaluation.IsDropped(one.Table)))
        {
            evaluation.Put(RecordKind.IndexWatermark, ChangeKeys.Delivered(table), ChangeKeys.Encode(offset));
        }

        Decide(new ChangeAnswer(null));
    }

    protected override ChangeAnswer Failure(RequestError error) => new(error);
}
