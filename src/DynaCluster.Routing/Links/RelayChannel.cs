using DynaCluster.Protocol;

namespace DynaCluster.Routing.Links;

/// <summary>The channel to a node through a third one, while the direct link has failed.</summary>
/// <param name="relayAsync">Sends a request to the third node, which forwards it over its own direct link.</param>
public sealed class RelayChannel(Func<IGroupRequest, CancellationToken, ValueTask<IGroupAnswer>> relayAsync)
    : IPartitionChannel
{
    public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
    {
        IGroupAnswer answer = await relayAsync(request, token);

        // The relay also reports a repeatable request as not applied if it got no response. Only a node that has
        // received the request gives a reason or names a leader.
        if (answer.Error is { Fate: RequestFate.NotApplied, LeaderNode: 0, Type.Length: 0 })
        {
            request.NoteUnanswered();
        }

        return answer;
    }
}
