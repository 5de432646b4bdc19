using DynaCluster.Model;

namespace DynaCluster.Router.Requests;

/// <summary>
/// The recent item size of each table, used to reserve memory before more items are read. Only an estimate: tables may
/// share a slot, and a table that has not been read yet is assumed to have items of the maximum size. Thread-safe.
/// </summary>
internal sealed class ItemSizes
{
    private const int Places = 1024;
    private const int ShrinkFactor = 8;

    private readonly int[] _bytes = new int[Places];

    public ItemSizes() => Array.Fill(_bytes, Limits.ItemBytesMax);

    public int Of(uint table) => Volatile.Read(ref _bytes[table % Places]);

    /// <summary>Updates the estimate. It grows immediately but shrinks gradually, so that occasional large items are
    /// not forgotten too soon.</summary>
    /// <param name="bytes">The average item size of one read.</param>
    public void Note(uint table, int bytes)
    {
        int known = Of(table);
        if (known != bytes)
        {
            Volatile.Write(ref _bytes[table % Places], Math.Max(bytes, known / ShrinkFactor));
        }
    }
}
