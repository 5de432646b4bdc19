using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;
using Google.Protobuf;

namespace DynaCluster.Simulation.Mutants;

/// <summary>Each changes the messages around a cache so that it behaves as it would with one of its hazards.</summary>
public static class CacheMutants
{
    /// <summary>Hazards D1 and D3: a fill that began before an invalidation counts as one that began after it.
    /// </summary>
    public static NodeForms JoinsEarlierFills(NodeForms forms)
        => forms with { Caching = new() { Below = static (channel, world) => new SlowSharedFills(channel, world) } };

    /// <summary>Hazard D2.</summary>
    public static NodeForms FillsFromAnyReplica(NodeForms forms)
        => Forge(forms, static request => (request as IReplicaRead)?.LeastIndex = 0);

    /// <summary>Hazard D4: the tags of some responses are lost, and the watch continues after them.</summary>
    public static NodeForms LosesTags(NodeForms forms) => Forge(forms, static _ => { }, static response =>
    {
        if (response is WatchResponse watch && watch.Through % 4 == 0)
        {
            watch.Tags.Clear();
        }
    });

    /// <summary>Hazard D5: an entry falls between two watches.</summary>
    public static NodeForms SkipsEntries(NodeForms forms) => Forge(forms, static request =>
    {
        if (request is WatchRequest { After: > 0 } watch && watch.After % 4 == 0)
        {
            watch.After++;
        }
    });

    /// <summary>Hazard D7: a late response counts from its arrival, as if it were the response to the next watch.
    /// </summary>
    public static NodeForms CountsFromArrival(NodeForms forms)
        => forms with { Caching = new() { Below = static (channel, _) => new LateWatches(channel) } };

    /// <summary>Hazard D9: the marks of a router's own write end below its index.</summary>
    public static NodeForms LowersOwnMarks(NodeForms forms)
        => Forge(forms, static _ => { }, static response => (response as WriteResponse)?.AppliedIndex = 1);

    /// <summary>Hazard D10.</summary>
    public static NodeForms SettlesWithoutKeys(NodeForms forms) => forms with
    {
        Caching = new()
        {
            Above = static channel => new ForgedMessages(channel, static request =>
            {
                (request as SettleRequest)?.Writes = [];
                return null;
            }, static _ => { }),
        },
    };

    /// <summary>Hazards D4 and D14: a gap, or an entry that may change every read, is taken for no change.</summary>
    public static NodeForms IgnoresResets(NodeForms forms)
        => Forge(forms, static _ => { }, static response => (response as WatchResponse)?.Reset = false);

    /// <summary>Hazard D6: a leader that has become unreachable goes on reporting that nothing has changed.</summary>
    public static NodeForms WatchesWithoutBarrier(NodeForms forms)
        => forms with { Caching = new() { Below = static (channel, world) => new DeposedLeader(channel, world) } };

    /// <summary>Hazard D15: the entries of a GSI have no tags for its Queries.</summary>
    public static NodeForms OmitsIndexTags(NodeForms forms)
    {
        HashSet<uint> omitted = [];
        return Forge(forms, request =>
        {
            if (request is RangeRequest { Index: >= GlobalIndexSchema.FirstId } range
                && KeyCodec.HaveSameHash(range.Low.Span, range.High.Span))
            {
                omitted.Add(ChangeTags.OfRange(range.Low.Span, range.High.Span, isLocalIndex: false));
            }
        }, response =>
        {
            foreach (uint tag in omitted)
            {
                (response as WatchResponse)?.Tags.Remove(tag);
            }
        });
    }

    private static NodeForms Forge(NodeForms forms, Action<IGroupRequest> change, Action<IGroupAnswer>? hear = null)
        => forms with
        {
            Caching = new()
            {
                Below = (channel, _) => new ForgedMessages(channel, request =>
                {
                    change(request);
                    return null;
                }, hear ?? (static _ => { })),
            },
        };

    private sealed class SlowSharedFills(IPartitionChannel channel, SimulatedWorld world) : IPartitionChannel
    {
        private readonly Dictionary<ByteString, Task<IGroupAnswer>> _fills = [];

        public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            if (request is not GetRequest get)
            {
                return await channel.SendAsync(request, token);
            }

            if (_fills.GetValueOrDefault(get.Key) is not { IsCompleted: false } fill)
            {
                _fills[get.Key] = fill = ReadSlowlyAsync(get);
            }

            return await fill;
        }

        private async Task<IGroupAnswer> ReadSlowlyAsync(GetRequest get)
        {
            IGroupAnswer response = await channel.SendAsync(get, CancellationToken.None);
            await Task.Delay(TimeSpan.FromMilliseconds(50), world.Time);
            return response;
        }
    }

    private sealed class LateWatches(IPartitionChannel channel) : IPartitionChannel
    {
        private readonly Dictionary<uint, Queue<IGroupAnswer>> _late = [];

        public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            IGroupAnswer response = await channel.SendAsync(request, token);
            if (request is not WatchRequest)
            {
                return response;
            }

            _late.TryAdd(request.Group, []);
            _late[request.Group].Enqueue(response);
            return _late[request.Group].Count > 1 ? _late[request.Group].Dequeue() : response;
        }
    }

    private sealed class DeposedLeader(IPartitionChannel channel, SimulatedWorld world) : IPartitionChannel
    {
        public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            Task<IGroupAnswer> response = channel.SendAsync(request, token).AsTask();
            return request is WatchRequest { After: > 0 } watch
                && await Task.WhenAny(
                    response, Task.Delay(TimeSpan.FromMilliseconds(400), world.Time, token)) != response
                ? new WatchResponse { Through = watch.After }
                : await response;
        }
    }
}
