using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Numerics;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Routing.Caching;

/// <summary>
/// A router's cache of eventually consistent reads. A hit shows every write that this channel has responded to, and
/// every other write that was acknowledged more than <see cref="Limits.CacheLagMax"/> before the read began. Where that
/// cannot be proved, a read bypasses the cache. docs/internals/cache.md explains how. Thread-safe.
/// </summary>
public sealed class CachingChannel(IPartitionChannel groups, CacheSettings settings) : IPartitionChannel,
IAsyncDisposable
{
    /// <summary>No entry is used for longer, which limits the impact of a bug.</summary>
    internal static readonly TimeSpan CacheEntryAgeMax = TimeSpan.FromMinutes(5);

    private const int ShardBits = 4;
    private const int MarksShare = 16;
    private const int ResponseShare = 256;
    private const int StackKeyBytes = 256;

    private static readonly TimeSpan s_fillDuration = TimeSpan.FromSeconds(10);

    private readonly CacheShard[] _shards = [.. Enumerable.Range(0, 1 << ShardBits)
        .Select(_ => new CacheShard((settings.Bytes - (settings.Bytes / MarksShare)) >> ShardBits))];

    private readonly long _ageMax = (long)(CacheEntryAgeMax.TotalSeconds * settings.Time.TimestampFrequency);
    private readonly ConcurrentDictionary<uint, GroupWatch> _watches = [];
    private readonly Lock _adding = new();
    private long _bypasses;

    public long Hits => _shards.Sum(static shard => shard.Hits);

    public long Misses => _shards.Sum(static shard => shard.Misses);

    /// <summary>The eventually consistent reads that could not use the cache.</summary>
    public long Bypasses => Interlocked.Read(ref _bypasses);

    /// <summary>The memory of the entries.</summary>
    public long Bytes => _shards.Sum(static shard => shard.Bytes);

    /// <summary>The total size of all entries that were evicted or replaced.</summary>
    public long DiscardedBytes => _shards.Sum(static shard => shard.StoredBytes - shard.Bytes);

    public ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token) => request switch
    {
        GetRequest { Consistent: false } or RangeRequest { Consistent: false }
            => ReadAsync((IReplicaRead)request, token),
        WriteRequest or TransactRequest or SettleRequest => WriteAsync(request, token),
        _ => groups.SendAsync(request, token),
    };

    /// <summary>Whether a request that has been routed would be a hit now.</summary>
    public bool Holds(IReplicaRead request)
    {
        if (request.Consistent || NeedOf(request, settings.Time.GetTimestamp()) is not { } need)
        {
            return false;
        }

        request.LeastIndex = request.LeastTerm = 0;
        byte[] key = request.ToByteArray();
        ulong hash = XxHash3.HashToUInt64(key, settings.Seed);
        return ShardOf(hash).Holds(hash, key, need);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (GroupWatch watch in _watches.Values)
        {
            await watch.DisposeAsync();
        }
    }

    /// <summary>Each caller gets a message of its own, whose bytes are shared.</summary>
    private static IGroupAnswer Share(IGroupAnswer response, bool isHit) => response switch
    {
        GetResponse get => new GetResponse(get) { IsCached = isHit },
        _ => new RangeResponse((RangeResponse)response) { IsCached = isHit },
    };

    /// <summary>A response's bytes may be borrowed, or be a part of a larger array.</summary>
    private static IGroupAnswer Copy(IGroupAnswer response)
    {
        using IDisposable? borrowed = response as IDisposable;
        return response switch
        {
            GetResponse get => new GetResponse(get) { Item = ByteString.CopyFrom(get.Item.Span) },
            _ => new RangeResponse((RangeResponse)response)
            {
                Items = ByteString.CopyFrom(((RangeResponse)response).Items.Span),
                LastKey = ByteString.CopyFrom(((RangeResponse)response).LastKey.Span),
            },
        };
    }

    private CacheShard ShardOf(ulong hash) => _shards[hash >> (64 - ShardBits)];

    /// <returns>Null if the read must bypass the cache.</returns>
    private CacheNeed? NeedOf(IReplicaRead request, long now)
    {
        if (request is RangeRequest { Index: >= GlobalIndexSchema.FirstId } && settings.IsAlone(request.Group))
        {
            return null;
        }

        uint tag = request is RangeRequest range
            ? ChangeTags.OfRange(range.Low.Span, range.High.Span, range.Index is > 0 and < GlobalIndexSchema.FirstId)
            : ChangeTags.OfKey(((GetRequest)request).Key.Span);
        return WatchOf(request.Group).NeedOf(tag, request.Target!.RangeEpoch, now) is { } index // both have a target
            ? new CacheNeed(index, now - _ageMax)
            : null;
    }

    private ValueTask<IGroupAnswer> ReadAsync(IReplicaRead request, CancellationToken token)
    {
        long now = settings.Time.GetTimestamp();
        if (NeedOf(request, now) is not { } need)
        {
            Interlocked.Increment(ref _bypasses);
            return groups.SendAsync(request, token);
        }

        // The key is the whole request without its least index, which a retry may already have.
        request.LeastIndex = request.LeastTerm = 0;
        int length = request.CalculateSize();
        byte[]? rented = length > StackKeyBytes ? ArrayPool<byte>.Shared.Rent(length) : null;
        Span<byte> key = (rented is null ? stackalloc byte[StackKeyBytes] : rented)[..length];
        request.WriteTo(key);
        ulong hash = XxHash3.HashToUInt64(key, settings.Seed);
        CachedRead read = ShardOf(hash).FindOrAdd(hash, key, need, now, out bool isNew);
        if (rented is not null)
        {
            ArrayPool<byte>.Shared.Return(rented);
        }

        if (!isNew)
        {
            return read.Response is { } response ? new(Share(response, isHit: true)) : JoinAsync(hash, read, token);
        }

        ValueTask<IGroupAnswer> fill = FillAsync(request, hash, read);
        return fill.IsCompleted ? fill : new(fill.AsTask().WaitAsync(token));
    }

    private async ValueTask<IGroupAnswer> JoinAsync(ulong hash, CachedRead read, CancellationToken token)
        => Share(await ShardOf(hash).WaitAsync(read).OnContext().WaitAsync(token), isHit: true);

    /// <summary>The fill has its own deadline, because other reads may wait for it after its caller cancels.</summary>
    private async ValueTask<IGroupAnswer> FillAsync(IReplicaRead request, ulong hash, CachedRead read)
    {
        IGroupAnswer? response = null;
        using CancellationTokenSource late = new(s_fillDuration, settings.Time);
        request.LeastIndex = read.Index; // a replica that lacks the invalidating write must not respond (hazard D2)
        try
        {
            response = Copy(await groups.SendAsync(request, late.Token));
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            // The callers retry it.
        }
        finally
        {
            response ??= request.Refused(new RequestError { Fate = RequestFate.NotApplied });
            int bytes = response.CalculateSize();
            bool isKept = response.Error is null && bytes <= settings.Bytes / ResponseShare;
            ShardOf(hash).Complete(hash, read, response, isKept ? bytes : null);
        }

        return Share(response, isHit: false);
    }

    /// <summary>A rejected write also invalidates, because its caller has seen the item that failed the condition.
    /// </summary>
    private async ValueTask<IGroupAnswer> WriteAsync(IGroupRequest request, CancellationToken token)
    {
        IGroupAnswer response = await groups.SendAsync(request, token);
        (long applied, IEnumerable<WriteRequest> writes) = (request, response) switch
        {
            (WriteRequest write, WriteResponse done) => (done.AppliedIndex, [write]),
            (TransactRequest transaction, TransactResponse done) => (done.AppliedIndex, transaction.Actions),
            _ => (((SettleResponse)response).AppliedIndex, ((SettleRequest)request).Writes),
        };
        foreach (WriteRequest write in applied > 0 ? writes : [])
        {
            WatchOf(request.Group).Marks.Raise(ChangeTags.Of(write.Key.Span), applied);
        }

        return response;
    }

    /// <summary>A group's marks are never replaced, so no write can miss them (hazard D11).</summary>
    private GroupWatch WatchOf(uint group)
    {
        if (_watches.TryGetValue(group, out GroupWatch? watch))
        {
            return watch;
        }

        lock (_adding)
        {
            if (!_watches.TryGetValue(group, out watch))
            {
                long marks = settings.Bytes / MarksShare / sizeof(long) / Math.Max(1, settings.CountGroups());
                watch = new(
                    group, new GroupMarks(1 << Math.Min(24, BitOperations.Log2((ulong)marks))), groups, settings);
                using (ExecutionContext.SuppressFlow()) // the watch is not part of this request's trace
                {
                    watch.Start();
                }

                _watches[group] = watch;
            }

            return watch;
        }
    }
}
