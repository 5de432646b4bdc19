using System.Collections.Concurrent;
using DynaCluster.Capacity.Coordinating;
using DynaCluster.Capacity.Metering;
using DynaCluster.Model;

namespace DynaCluster.Capacity.Overload;

/// <summary>
/// In strict mode, limits each key range to what one of DynamoDB's partitions serves. The ring is cut into equal
/// ranges, whatever the groups are, and a range's buckets are at the replica that serves it. Thread-safe.
/// </summary>
internal sealed class KeyRangeLimiter(TableMeters meters)
{
    /// <summary>Beyond so many, all are forgotten, which gives each range one second of capacity.</summary>
    private const int BucketsMax = 16 * 1024;

    private readonly ConcurrentDictionary<(uint Resource, long Range, bool IsWrite), TokenBucket> _buckets = new();

    /// <param name="units">What to charge; 0 only checks.</param>
    /// <returns>Whether the range has capacity left.</returns>
    public bool Charge(ResourceMeter resource, ulong hash, bool isWrite, double units)
    {
        (long now, double rate) = (meters.NowMs, isWrite ? Limits.RangeWriteUnits : Limits.RangeReadUnits);
        long range = (long)Math.BigMul(hash, (ulong)resource.KeyRanges, out _);
        if (!_buckets.TryGetValue((resource.Id, range, isWrite), out TokenBucket? bucket))
        {
            if (_buckets.Count >= BucketsMax)
            {
                _buckets.Clear();
            }

            bucket = _buckets.GetOrAdd((resource.Id, range, isWrite), new TokenBucket(rate, 1, now));
        }

        lock (bucket)
        {
            bucket.Advance(now, rate);
            bucket.Balance -= units;
            return bucket.Balance > 0;
        }
    }
}
