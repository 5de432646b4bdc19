using DynaCluster.Capacity.Overload;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Node.Groups;

/// <summary>Throttles the clients' requests that other routers send while this node is overloaded, and counts the work
/// for those that it serves. This node's own router does both before it sends a request.</summary>
internal sealed class SheddingChannel(IPartitionChannel groups, RequestMonitor monitor) : IPartitionChannel
{
    public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
    {
        if (monitor.Shed(request) is { } throttle)
        {
            return request.Refused(RequestErrors.Refused(ApiErrors.Throttled(throttle)));
        }

        IGroupAnswer answer = await groups.SendAsync(request, token);
        monitor.NoteRemote(request, answer);
        return answer;
    }
}
