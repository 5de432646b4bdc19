using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Ports;
using DynaCluster.Consensus.Replication;
using DynaCluster.Model;
using DynaCluster.Node.Regions;
using DynaCluster.Node.Sequencing;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Receiving;
using DynaCluster.Replication.Shipping;
using DynaCluster.Routing.Links;
using DynaCluster.Server.Listeners;

namespace DynaCluster.Tests.Model;

/// <summary>Bounds that hold only together: whoever moves one sees here which others it has to stay within.</summary>
public sealed class LimitsTests
{
    /// <summary>An entry takes writes until it is full; the last of them may be the largest that there is.</summary>
    private const long LargestEntry = Limits.EntryBytesMax + Evaluation.EvaluatedBytesMax;

    public static TheoryData<string, long, long> Sizes => new()
    {
        {
            "the largest write waits in its table's queue",
            Evaluation.EvaluatedBytesMax, TableQueues.SequencerQueueBytesMax
        },
        { "a table's queue is a part of all", TableQueues.SequencerQueueBytesMax, TableQueues.SequencerQueuesBytesMax },
        { "an entry may be in flight", LargestEntry, GroupSequencer.BytesInFlightMax },
        {
            "what is in flight, and one entry more, waits to be applied",
            GroupSequencer.BytesInFlightMax + LargestEntry,
            GroupLog.GroupLogUnappliedBytesMax
        },
        { "a group's entries wait for a sync", GroupLog.GroupLogUnappliedBytesMax, NodeLog.NodeLogQueueBytesMax },
        { "a frame takes entries and one more", Limits.EntriesRequestBytesMax + LargestEntry, Limits.FrameBytesMax },
        {
            "a settlement stages a transaction and one item more",
            EntrySizes.TransactionEffectBytesMax + Evaluation.EvaluatedBytesMax, Limits.WriteEffectBytesMax
        },
        {
            "a frame takes entries with their headers and the largest one",
            (3 * Limits.EntriesRequestBytesMax) + Limits.LogEntryBytesMax, Limits.FrameBytesMax
        },
        { "a group takes a frame", Limits.FrameBytesMax, GroupInbox.GroupInboxBytesMax },
        {
            "a message takes frames and one more", OutgoingFrames.LinkBatchBytesMax + Limits.FrameBytesMax,
            NodePort.NodePortMessageBytesMax
        },
        {
            "a message takes requests and one more", Limits.PartitionBatchBytes + Limits.RequestBodyBytesMax,
            Limits.PartitionMessageBytesMax
        },
        { "the node port takes it", Limits.PartitionMessageBytesMax, NodePort.NodePortMessageBytesMax },
        {
            "long frames leave room for votes",
            OutgoingFrames.LinkQueueLongBytesMax + 1, OutgoingFrames.LinkQueueBytesMax
        },
        {
            "the largest request gets its memory", Limits.RequestBodyBytesMax * (long)Limits.RequestMemoryFactor,
            Limits.RequestMemoryBytesMin
        },
        { "the gRPC door takes what HTTP does", Limits.RequestBodyBytesMax, Limits.GrpcMessageBytesMax },
        { "one group may keep what a node may", GroupLog.GroupLogPinnedBytesMax, NodeLog.NodeLogPinnedBytesMax },
        { "a learner finds what voters find", GroupLog.GroupLogTailBytesMax, GroupLog.GroupLogRetainedBytesMax },
    };

    public static TheoryData<string, TimeSpan, TimeSpan> Times => new()
    {
        {
            "a node that stops answers CreateTable", TimeSpan.FromMilliseconds(Limits.TableChangeWaitMilliseconds),
            HttpHost.StopDrainDuration
        },
        { "draining is a part of a stop", HttpHost.StopDrainDuration, Limits.StopDuration },
        { "a lease ends before its promise", ReadBarrier.ReadLeaseDuration, Limits.VotePromiseDuration },
        {
            "a node is asked before it counts as silent",
            PartitionLink.PartitionPulse, PartitionLink.PartitionSilenceMax
        },
        {
            "a sender hears what became of a delivery",
            RegionReceiver.DeliveryDuration, RegionClient.DeliveryAnswerDuration
        },
        { "a group waits as long as it is asked to", ShippingLane.ShipmentWait, GroupShipping.ShipmentWaitMax },
        { "a late shipment still finds tombstones", ShippingLane.ShipmentAgeMax, RegionBounds.DefaultTombstoneHold },
    };

    [Theory]
    [MemberData(nameof(Sizes))]
    public void A_size_stays_within_the_next(string rule, long bytes, long most)
        => Assert.True(bytes <= most, $"{rule}: {bytes} are more than {most}");

    [Theory]
    [MemberData(nameof(Times))]
    public void A_time_stays_within_the_next(string rule, TimeSpan time, TimeSpan most)
        => Assert.True(time < most, $"{rule}: {time} is not less than {most}");
}
