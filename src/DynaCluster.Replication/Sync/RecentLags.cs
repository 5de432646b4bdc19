using DynaCluster.Model;

namespace DynaCluster.Replication.Sync;

/// <summary>Per-second samples of the recent replication lag to other regions. Thread-safe.</summary>
internal sealed class RecentLags
{
    private readonly Lock _gate = new();
    private readonly Dictionary<LaneKey, LaneSamples> _lanes = [];

    /// <param name="second">Monotonic time in seconds, from any origin.</param>
    /// <param name="lags">The lag of every existing lane, in milliseconds. The samples of other lanes are
    /// removed.</param>
    public void Note(long second, IReadOnlyDictionary<LaneKey, long> lags)
    {
        lock (_gate)
        {
            foreach (LaneKey removed in _lanes.Keys.Where(key => !lags.ContainsKey(key)).ToArray())
            {
                _lanes.Remove(removed);
            }

            foreach ((LaneKey key, long lag) in lags)
            {
                if (!_lanes.TryGetValue(key, out LaneSamples? samples))
                {
                    _lanes.Add(key, samples = new LaneSamples(second));
                }

                samples.Note(second, lag);
            }
        }
    }

    /// <summary>One value for each second, the newest last.</summary>
    public IReadOnlyList<long> Of(LaneKey key)
    {
        lock (_gate)
        {
            return _lanes.TryGetValue(key, out LaneSamples? samples) ? samples.Read() : [];
        }
    }

    /// <summary>
    /// A ring buffer with one value per second. A second with no sample repeats the previous value; a second with
    /// several samples keeps the highest.
    /// </summary>
    private sealed class LaneSamples(long first)
    {
        private readonly uint[] _lags = new uint[Limits.RecentLagSeconds];
        private readonly long _first = first;
        private long _last = first;

        public void Note(long second, long lag)
        {
            uint value = (uint)Math.Min(lag, uint.MaxValue);
            if (second == _last)
            {
                At(second) = Math.Max(At(second), value);
                return;
            }

            uint before = At(_last);
            for (long passed = Math.Max(_last + 1, second - _lags.Length + 1); passed < second; passed++)
            {
                At(passed) = before;
            }

            At(second) = value;
            _last = second;
        }

        public long[] Read()
        {
            long count = Math.Min(_last - _first + 1, _lags.Length);
            long[] lags = new long[count];
            for (int i = 0; i < count; i++)
            {
                lags[i] = At(_last - count + 1 + i);
            }

            return lags;
        }

        private ref uint At(long second) => ref _lags[second % _lags.Length];
    }
}
