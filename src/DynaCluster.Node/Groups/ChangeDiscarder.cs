using DynaCluster.Node.Kinesis;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Streams;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Groups;

/// <summary>Gives up the changes that a group keeps for one consumer, because an operator has asked for it. Nothing
/// else does so.</summary>
internal sealed class ChangeDiscarder(GroupReplica replica)
{
    private GroupCore Core => replica.Core;

    public async Task<DiscardResponse> DiscardAsync(DiscardRequest request, CancellationToken token)
    {
        if (!await replica.ConfirmAsync(token))
        {
            return new DiscardResponse { Error = RequestErrors.NotApplied() };
        }

        return await (request.Consumer switch
        {
            ChangeConsumer.Journal => DiscardJournalAsync(token),
            ChangeConsumer.Kinesis => replica.BackgroundTasks.OfType<KinesisDelivery>().Single()
                .DiscardAsync(request.TableName, token),
            _ => DiscardStreamAsync(request, token),
        });
    }

    /// <summary>A journal that the archive keeps up with is left alone, because a gap would gain no space.</summary>
    private async Task<DiscardResponse> DiscardJournalAsync(CancellationToken token)
    {
        if (await Core.Reads.RunAsync(0, () => JournalRecords.StateOf(Core.State)) is not { Pending.Count: > 0 })
        {
            return new DiscardResponse();
        }

        JournalResponse response =
            await Core.Sequencer.SubmitAsync(new MarkerWrite(0) { GivesUp = true }).WaitAsync(token);
        if (response.Error is null)
        {
            Core.Disk.IsJournalLate = false;
            Core.Events.JournalGivenUp(replica.Group);
        }

        return new DiscardResponse { Error = response.Error, HasDiscarded = response.Error is null };
    }

    private async Task<DiscardResponse> DiscardStreamAsync(DiscardRequest request, CancellationToken token)
    {
        DiscardResponse response = new();
        ChangeRetention shortened = replica.Retention.Shortened(TimeSpan.FromMilliseconds(request.KeptMs));
        foreach (uint table in request.Tables)
        {
            if (!await Core.Reads.RunAsync(table, () => shortened.NextMark(table) > replica.Retention.NextMark(table)))
            {
                continue;
            }

            // Reported first, because a trim with an unknown outcome may have deleted the records too.
            response.HasDiscarded = true;
            Core.Metrics.StreamTrimmedEarly();
            Core.Events.StreamTrimmedEarly(request.TableName, replica.Group);
            ChangeTrim trim = new(table, ChangeTrim.Everything, shortened);
            response.Error ??= (await Core.Sequencer.SubmitAsync(trim).WaitAsync(token)).Error;
        }

        return response;
    }
}
