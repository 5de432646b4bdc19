using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;

namespace DynaCluster.Router.Json;

/// <summary>
/// One buffer's share of the request memory budget. Buffers up to <see cref="Limits.KeptBufferBytesMax"/> are reused
/// for the next request, and are charged only while they wait for a client. They do not grow without room, though.
/// </summary>
/// <param name="memory">The request's share; null disables accounting.</param>
/// <param name="factor">Bytes charged for each byte of the buffer, including that byte.</param>
internal struct BufferShare(MemoryShare? memory, int factor)
{
    private long _taken;

    /// <summary>What it was given, and has until <see cref="Reset"/>.</summary>
    public long Given { get; private set; }

    public readonly long Taken => _taken;

    /// <summary>Before a larger array is made, and after one was given back.</summary>
    /// <param name="bytes">Length of the array.</param>
    /// <param name="isOwed">It is for the answer of what was changed, or of what has its memory already.</param>
    /// <exception cref="ApiException">There is no more; the share is as before.</exception>
    public void Resize(int bytes, bool isOwed = false)
    {
        if (bytes > Limits.UncountedBytesMax && !isOwed && _taken == 0 && memory is { Budget.IsUsedUp: true })
        {
            throw new ApiException(ApiErrors.LargeBodies);
        }

        long counted = Math.Max(Given, bytes > Limits.KeptBufferBytesMax ? (long)bytes * factor : 0);
        if (memory is null || counted == _taken)
        {
            return;
        }

        if (counted < _taken)
        {
            memory.Return(_taken - counted);
        }
        else if (isOwed)
        {
            memory.Take(counted - _taken);
        }
        else if (!memory.TryTake(counted - _taken))
        {
            throw new ApiException(ApiErrors.LargeBodies);
        }

        _taken = counted;
    }

    /// <summary>It has so much now, which somebody took of the budget.</summary>
    public void Give(long bytes) => (Given, _taken) = (bytes, _taken + bytes);

    /// <summary>After the request.</summary>
    /// <param name="bytes">Length of the array that is kept.</param>
    public void Reset(int bytes)
    {
        Given = 0;
        Resize(bytes, isOwed: true);
    }
}
