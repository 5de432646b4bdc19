using DynaCluster.Protocol.Api;
using Google.Protobuf.Collections;

namespace DynaCluster.Router.PartiQl;

/// <summary>Sums the capacity that the requests of one statement consumed on one table.</summary>
internal static class StatementCapacity
{
    public static ConsumedCapacity? Sum(ConsumedCapacity? one, ConsumedCapacity? other)
    {
        if (one is null || other is null)
        {
            return one ?? other;
        }

        ConsumedCapacity sum = one.Clone();
        sum.CapacityUnits += other.CapacityUnits;
        if (sum.HasTableUnits)
        {
            sum.TableUnits += other.TableUnits;
        }

        Add(sum.LocalSecondaryIndexes, other.LocalSecondaryIndexes);
        Add(sum.GlobalSecondaryIndexes, other.GlobalSecondaryIndexes);
        sum.VectorIndexes.Clear();
        sum.VectorIndexes.Add(one.VectorIndexes.Concat(other.VectorIndexes).GroupBy(
            static index => index.IndexName,
            static (name, all) => new VectorIndexCapacity
            {
                IndexName = name,
                VectorWriteRequestBytes = all.Sum(static index => index.VectorWriteRequestBytes),
            }));
        return sum;
    }

    /// <summary>Each has the indexes that it took something of.</summary>
    private static void Add(RepeatedField<IndexCapacity> sum, RepeatedField<IndexCapacity> more)
    {
        foreach (IndexCapacity index in more)
        {
            if (sum.FirstOrDefault(one => one.IndexName == index.IndexName) is { } known)
            {
                known.CapacityUnits += index.CapacityUnits;
            }
            else
            {
                sum.Add(index.Clone());
            }
        }
    }
}
