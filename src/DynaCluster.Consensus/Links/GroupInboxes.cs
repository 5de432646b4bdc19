using System.Collections.Concurrent;
using DynaCluster.Model;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Links;

/// <summary>The replicas that run on this node, by group.</summary>
internal sealed class GroupInboxes(ILogger log)
{
    private readonly ConcurrentDictionary<uint, GroupInbox> _inboxes = new();

    public void Open(uint group, ulong replica, FrameReceiver receiver)
    {
        GroupInbox inbox = new(group, replica, receiver, log);
        Invariant.That(_inboxes.TryAdd(group, inbox));
        inbox.Start();
    }

    public ValueTask CloseAsync(uint group)
        => _inboxes.TryRemove(group, out GroupInbox? inbox) ? inbox.DisposeAsync() : ValueTask.CompletedTask;

    public async ValueTask CloseAllAsync()
    {
        foreach (uint group in _inboxes.Keys)
        {
            await CloseAsync(group);
        }
    }

    /// <returns>None if the group's inbox accepted the frame and will release it.</returns>
    public RefusalReason Post(in InboundFrame frame)
    {
        if (!_inboxes.TryGetValue(frame.Route.Group, out GroupInbox? inbox))
        {
            return RefusalReason.UnknownGroup;
        }

        return inbox.Replica == frame.Route.Receiver ? inbox.Post(frame) : RefusalReason.OtherReplica;
    }

    /// <returns>None if the term is confirmed.</returns>
    public RefusalReason Confirm(in ConfirmRequest question)
    {
        if (!_inboxes.TryGetValue(question.Route.Group, out GroupInbox? inbox))
        {
            return RefusalReason.UnknownGroup;
        }

        return inbox.Replica == question.Route.Receiver ? inbox.Confirm(question) : RefusalReason.OtherReplica;
    }
}
