using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Identity;

/// <summary>
/// Records which callers were rejected, or would have been, and why. Its size is bounded regardless of what untrusted
/// callers send. Thread-safe.
/// </summary>
public sealed class RefusalTally(TimeProvider time)
{
    /// <summary>Rejected callers that a node reports separately. The least recently seen one is evicted.</summary>
    public const int RefusedCallersMax = 256;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Address, string Key, string Reason), RefusedCaller> _callers = [];
    private long _total;

    public long Total => Volatile.Read(ref _total);

    /// <param name="keyId">As the caller named it.</param>
    /// <param name="reason">One of few, without anything of the request.</param>
    public void Add(string address, ReadOnlySpan<char> keyId, string reason)
    {
        string key = keyId[..Math.Min(keyId.Length, Limits.KeyTextLengthMax)].ToString();
        lock (_gate)
        {
            if (!_callers.TryGetValue((address, key, reason), out RefusedCaller? caller))
            {
                if (_callers.Count >= RefusedCallersMax)
                {
                    _callers.Remove(_callers.MinBy(static one => one.Value.LastAtMs).Key);
                }

                _callers[(address, key, reason)] = caller = new() { Address = address, KeyId = key, Reason = reason };
            }

            _total++;
            caller.Count++;
            caller.LastAtMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        }
    }

    /// <summary>The latest first.</summary>
    public RefusedCaller[] Read()
    {
        lock (_gate)
        {
            return [.. _callers.Values.OrderByDescending(static one => one.LastAtMs).Select(static one => one.Clone())];
        }
    }
}
