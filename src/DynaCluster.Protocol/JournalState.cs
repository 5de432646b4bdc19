namespace DynaCluster.Protocol;

public sealed partial class JournalState
{
    /// <summary>The archived bytes of each table in all groups.</summary>
    public static Dictionary<uint, long> SumBytes(IEnumerable<JournalState?> groups)
    {
        Dictionary<uint, long> sums = [];
        foreach (TableBytes total in groups.SelectMany(static group => group?.ArchivedBytes ?? []))
        {
            sums[total.Table] = sums.GetValueOrDefault(total.Table) + total.Bytes;
        }

        return sums;
    }
}
