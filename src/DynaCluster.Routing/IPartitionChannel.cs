using DynaCluster.Protocol;

namespace DynaCluster.Routing;

/// <summary>
/// A channel to the leaders of partition groups, in this process or on another node. Implementations include the node's
/// PartitionService and the simulator's channel. Errors are returned in the response; only bugs and cancellation throw.
/// Cancellation ends the wait, never a proposal. A message permanently owns its byte fields.
/// </summary>
public interface IPartitionChannel
{
    /// <returns>A response of the type that belongs to the request.</returns>
    ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token);
}

public static class PartitionChannels
{
    /// <inheritdoc cref="IPartitionChannel.SendAsync"/>
    public static async ValueTask<TAnswer> AskAsync<TAnswer>(
        this IPartitionChannel channel, IGroupRequest<TAnswer> request, CancellationToken token)
        where TAnswer : class, IGroupAnswer, new()
        => (TAnswer)await channel.SendAsync(request, token);
}
