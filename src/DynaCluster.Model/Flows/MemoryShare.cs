using DynaCluster.Model.Errors;

namespace DynaCluster.Model.Flows;

/// <summary>What one request holds of a <see cref="MemoryBudget"/>. Thread-safe.</summary>
/// <param name="isAdmitted">Whether the request has already passed an API's admission.</param>
public sealed class MemoryShare(MemoryBudget budget, bool isAdmitted = false) : IDisposable
{
    private long _bytes;
    private long _ofReserve;

    public MemoryBudget Budget => budget;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <returns>False if there is no room now. Nothing was taken then.</returns>
    public bool TryTake(long bytes, bool mayUseReserve = false)
    {
        long held = Bytes;
        if (held > 0 && held + bytes > budget.RequestBytesMax)
        {
            return false;
        }

        if (!budget.TryTake(bytes, held, isAdmitted || held > 0))
        {
            if (!mayUseReserve || !budget.Reserve.TryTake(bytes))
            {
                return false;
            }

            Interlocked.Add(ref _ofReserve, bytes);
        }

        Interlocked.Add(ref _bytes, bytes);
        return true;
    }

    /// <summary>Takes memory for a parser or a compiler, which has changed nothing yet.</summary>
    /// <exception cref="ApiException">There is no room now, or there never will be.</exception>
    public void Demand(long bytes)
    {
        if (!TryTake(bytes))
        {
            throw new ApiException(
                Bytes + bytes > budget.RequestBytesMax ? ApiErrors.RequestNeedsTooMuchMemory : ApiErrors.LargeBodies);
        }
    }

    /// <summary>Only a request that holds nothing waits, so that no two wait for each other.</summary>
    /// <inheritdoc cref="MemoryBudget.TakeInTurnAsync" path="/returns"/>
    public async ValueTask<bool> TakeInTurnAsync(long bytes)
    {
        if (Bytes > 0)
        {
            return TryTake(bytes);
        }

        bool isTaken = await budget.TakeInTurnAsync(bytes);
        Interlocked.Add(ref _bytes, isTaken ? bytes : 0);
        return isTaken;
    }

    /// <summary>Counts memory that cannot be denied any more.</summary>
    /// <param name="mayUseReserve">Whether an excess should use up the reserve, and so stop its own sources.</param>
    public void Take(long bytes, bool mayUseReserve = false)
    {
        if (!mayUseReserve)
        {
            budget.Take(bytes);
        }
        else if (!budget.TryTake(bytes, Bytes, isAdmitted: true))
        {
            budget.Reserve.Take(bytes);
            Interlocked.Add(ref _ofReserve, bytes);
        }

        Interlocked.Add(ref _bytes, bytes);
    }

    /// <summary>Returns a part. A share that may use the reserve is only cleared.</summary>
    public void Return(long bytes)
    {
        if (bytes > 0)
        {
            Invariant.That(Interlocked.Add(ref _bytes, -bytes) >= 0 && _ofReserve == 0);
            budget.Return(bytes);
        }
    }

    /// <summary>Follows an amount that exists already.</summary>
    public void Resize(long bytes)
    {
        long more = bytes - Bytes;
        if (more > 0)
        {
            Take(more);
        }

        Return(-more);
    }

    void IDisposable.Dispose() => Clear();

    /// <summary>Returns everything. The share stays usable.</summary>
    public void Clear()
    {
        if (Interlocked.Exchange(ref _bytes, 0) is var bytes and > 0)
        {
            long ofReserve = Interlocked.Exchange(ref _ofReserve, 0);
            budget.Return(bytes - ofReserve, isProgress: bytes - ofReserve > Limits.SmallShareBytesMax);
            if (ofReserve > 0)
            {
                budget.Reserve.Return(ofReserve);
            }
        }
    }
}
