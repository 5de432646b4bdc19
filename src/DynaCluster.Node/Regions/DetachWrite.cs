using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Regions;

/// <summary>
/// Abandons the shipping position of a region that lags too far. Its backlog no longer has to be kept, and the region
/// catches up by copying.
/// </summary>
/// <param name="begun">Identifies the position to abandon by the log index at which it began.</param>
internal sealed class DetachWrite(TableVersion table, uint region, long begun) : GroupWrite<ChangeAnswer>
{
    public override TableVersion Table => table;

    public override int Bytes => sizeof(long);

    /// <summary>
    /// This write must begin its entry, so that all earlier changes are in earlier entries, which the copy covers.
    /// </summary>
    public override bool BeginsEntry => true;

    public override void Evaluate(Evaluation evaluation)
    {
        Decide(new ChangeAnswer(null));
        byte[] key = ChangeKeys.Shipping(table.Table, region);
        if (ShippingPositions.Decode(evaluation.Read(RecordKind.ShippingPlace, key)) is not { } stored
            || stored.Place.Begun != begun)
        {
            return;
        }

        ShippingRecord next = ShippingPositions.GiveUp(
            stored, evaluation.NextIndex, evaluation.TotalsOf(table.Table), evaluation.AdvanceClock());
        evaluation.Put(RecordKind.ShippingPlace, key, next.ToByteArray());
    }

    protected override ChangeAnswer Failure(RequestError error) => new(error);
}
