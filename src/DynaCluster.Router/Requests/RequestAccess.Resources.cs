using System.Runtime.CompilerServices;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Router.Messages;

namespace DynaCluster.Router.Requests;

/// <summary>The memory and the time that a request takes.</summary>
public sealed partial class RequestAccess
{
    /// <summary>Memory for items is taken in pieces of at least this size.</summary>
    private const int ItemMemoryStepBytes = 16 * 1024;

    /// <summary>What has been taken for items, or needs no taking, and is not used yet.</summary>
    private long _itemRoom = Limits.UncountedBytesMax;

    /// <summary>Its listener releases it. Null for the cluster's own work, which has its own bounds.</summary>
    internal MemoryShare? Memory { get; set; }

    /// <summary>Whether items become protobuf messages, which have an object for each value.</summary>
    internal bool BuildsMessages { get; set; }

    internal bool HasClientLeft { get; private set; }

    /// <summary>Why <see cref="TryHold"/> has failed. The error is retryable only if a retry can succeed.</summary>
    internal ApiError LackOfMemory { get => field ?? ApiErrors.LargeBodies; private set; }

    /// <summary>Takes memory for the items that the request is expected to read, and for its response.</summary>
    /// <returns>False if there is none.</returns>
    internal async ValueTask<bool> TryReserveAsync<TTarget>(long itemBytes, long returnedBytes, TTarget target)
    {
        if (Memory is null || itemBytes <= Limits.KeptBufferBytesMax)
        {
            return true;
        }

        long responseBytes = returnedBytes / 8 * 9; // JSON is a little longer, and takes more if it is much longer
        if (!await Memory.TakeInTurnAsync(itemBytes + responseBytes))
        {
            return false;
        }

        (target as Json.ResponseWriter)?.Give(responseBytes);
        _itemRoom += itemBytes + (target is Json.ResponseWriter ? 0 : responseBytes);
        return true;
    }

    /// <summary>Charges items that have been read. Thread-safe.</summary>
    /// <param name="items">Encoded maps, one after the other.</param>
    /// <param name="isOwed">The items are the result of a change, so they cannot be denied.</param>
    /// <returns>False if there is no memory. The caller must drop the items.</returns>
    internal bool TryHold(ReadOnlySpan<byte> items, bool isOwed = false)
    {
        long bytes = BuildsMessages ? MessageSizes.OfItems(items) : items.Length;
        if (Memory is null || bytes == 0 || Interlocked.Add(ref _itemRoom, -bytes) >= 0)
        {
            return true;
        }

        long step = Math.Max(bytes, ItemMemoryStepBytes);
        if (isOwed)
        {
            Memory.Take(step);
        }

        bool isHeld = isOwed || Memory.TryTake(step);
        Interlocked.Add(ref _itemRoom, isHeld ? step : bytes);
        if (!isHeld && Memory.Bytes + step > Memory.Budget.RequestBytesMax)
        {
            LackOfMemory = ApiErrors.RequestNeedsTooMuchMemory;
        }

        return isHeld;
    }

    /// <summary>Charges a compiled expression, which has each value as often as it is used.</summary>
    /// <inheritdoc cref="MemoryShare.Demand" path="/exception"/>
    internal void HoldPlan(int bytes)
    {
        if (bytes > Limits.UncountedBytesMax)
        {
            Memory?.Demand(2L * bytes); // it may be forwarded
        }
    }

    /// <summary>Stops a read when its client leaves. A write continues, because its outcome is decided anyway.
    /// </summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<ApiError?> EndIfLeftAsync(
        ValueTask<ApiError?> running, CancellationTokenSource deadline, CancellationToken left)
    {
        using CancellationTokenRegistration watching = Permit.IsReadOnly
            ? left.UnsafeRegister(
                static state =>
                {
                    (RequestAccess access, CancellationTokenSource source) =
                        ((RequestAccess, CancellationTokenSource))state!; // given below
                    access.HasClientLeft = true;
                    source.Cancel();
                },
                (this, deadline))
            : default;
        return await running;
    }
}
