using System.Buffers.Binary;
using System.IO.Hashing;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Topology;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Capacity.Metering;

/// <summary>What the background tasks of capacity and the operator's service work with.</summary>
public sealed record CapacityContext
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(5);

    public required CatalogView Catalog { get; init; }

    /// <summary>Sends a request to its group's leader once.</summary>
    public required IPartitionChannel Channel { get; init; }

    public required PartitionClient Partitions { get; init; }

    /// <summary>A random number that identifies this process's running totals.</summary>
    public required ulong Process { get; init; }

    public required TimeProvider Time { get; init; }

    public ILogger Log { get; init; } = NullLogger.Instance;

    /// <summary>Ends the node: a background task has failed.</summary>
    public required Action<Exception> Failed { get; init; }

    internal long UnixMs => Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The group whose leader coordinates a table: the one that owns the hash of the table's id.</summary>
    internal static uint GroupOf(PartitionMap map, uint table)
    {
        Span<byte> id = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(id, table);
        return map.GroupOf(XxHash3.HashToUInt64(id));
    }

    /// <summary>Waits until the wall clock is at an offset into a period, or at most for one period.</summary>
    internal Task WaitForNextAsync(long periodMs, long offsetMs, CancellationToken token)
        => Task.Delay(TimeSpan.FromMilliseconds(periodMs - ((UnixMs - offsetMs) % periodMs)), Time, token);

    /// <summary>Sends a request that names its group, and retries it for a few seconds.</summary>
    internal Task<Outcome<TAnswer>> AskAsync<TAnswer>(IGroupRequest<TAnswer> request, CancellationToken token)
        where TAnswer : class, IGroupAnswer, new()
        => WithDeadlineAsync(deadline => Partitions.AskAsync(request, deadline), token);

    /// <returns>Null if the change has been applied.</returns>
    internal async Task<ApiError?> ChangeAsync(CapacityChange change, CancellationToken token, RequestOrigin? by = null)
        => (await WithDeadlineAsync(
            deadline => Partitions.ChangeCatalogAsync(new CatalogRequest { Capacity = change, Origin = by }, deadline),
            token)).Error;

    internal async Task<Outcome<T>> WithDeadlineAsync<T>(
        Func<CancellationToken, ValueTask<Outcome<T>>> call, CancellationToken token)
    {
        using CancellationTokenSource late = new(s_deadline, Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        try
        {
            return await call(either.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return ApiErrors.InternalFailure;
        }
    }
}
