using DynaCluster.Capacity.Metering;
using DynaCluster.Protocol;
using DynaCluster.Router.Metering;

namespace DynaCluster.Router.Requests;

/// <summary>Computes the capacity that a write consumed from its group's response.</summary>
internal static class WriteUnits
{
    public static ConsumedUnits Of(WriteResponse answer)
    {
        ConsumedUnits units = default;
        units.AddTable(CapacityUnits.OfWrite(answer.SizeBefore, answer.SizeAfter));
        for (int i = 0; i < answer.IndexUnits.Count; i++)
        {
            IndexUnits index = answer.IndexUnits[i];
            if (index.VectorBytes > 0)
            {
                units.AddVectorBytes(index.Index, index.VectorBytes);
            }
            else
            {
                units.AddIndex(index.Index, index.Units);
            }
        }

        return units;
    }
}
