using DynaCluster.Capacity.Coordinating;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.HotKeys;

/// <summary>The last hour of this node's requests, by minute, table and part of the hash ring. Not thread-safe.
/// </summary>
internal sealed class HeatMap
{
    public const int Parts = 256;

    /// <summary>Beyond so many in one minute, requests count only for the map of all tables.</summary>
    private const int CellsMax = 4096;

    private readonly (long Number, Dictionary<(uint Table, byte Part), int>? Cells)[] _minutes =
        new (long, Dictionary<(uint, byte), int>?)[MinuteLog.Length];

    public void Add(in KeySample sample, long minute)
    {
        ref (long Number, Dictionary<(uint, byte), int>? Cells) own = ref _minutes[minute % MinuteLog.Length];
        if (own.Number != minute || own.Cells is null)
        {
            own = (minute, []);
        }

        (uint Table, byte Part) key = (sample.Table, (byte)(sample.Hash >> 56));
        key.Table = own.Cells.Count < CellsMax || own.Cells.ContainsKey(key) ? key.Table : 0;
        own.Cells[key] = own.Cells.GetValueOrDefault(key) + sample.Weight;
    }

    /// <param name="table">0 for all tables.</param>
    public IEnumerable<HeatMinute> Read(uint table, long currentMinute)
    {
        foreach ((long number, Dictionary<(uint Table, byte Part), int>? cells) in _minutes)
        {
            long[] parts = new long[Parts];
            foreach (((uint own, byte part), int count) in currentMinute - number < MinuteLog.Length ? cells ?? [] : [])
            {
                parts[part] += table == 0 || own == table ? count : 0;
            }

            if (parts.Any(static count => count > 0))
            {
                yield return new HeatMinute { StartMs = number * MinuteLog.MinuteMs, Requests = { parts } };
            }
        }
    }
}
