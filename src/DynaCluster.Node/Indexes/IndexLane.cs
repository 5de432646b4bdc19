using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Node.Indexes;

/// <summary>
/// Ships a table's index entries from this group to one destination group, one batch at a time, each continuing from
/// the offset that the destination reports. The destination applies a batch only once, so redelivery, deposed senders
/// and unknown outcomes are harmless.
/// </summary>
internal sealed class IndexLane(uint table, uint destination, ulong rangeEpoch, GroupCore core, ConsumerParts parts)
{
    private readonly Backoff _backoff = new(
        parts.NewRandom(), TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(500));

    private volatile LaneProgress? _progress;

    /// <summary>The destination's progress; null until it has responded.</summary>
    public LaneProgress? Progress => _progress;

    /// <summary>The offset after which shipping starts. Changes up to it do not concern the table's indexes.</summary>
    public ChangeOffset Begin { get; init; }

    /// <summary>Called when the destination has split, and the node's map shows it.</summary>
    public required Action Outdated { get; init; }

    /// <summary>Runs until it is cancelled or the table is dropped.</summary>
    /// <param name="window">Shared by the table's lanes.</param>
    /// <param name="moved">Pulsed whenever <see cref="Progress"/> changes.</param>
    public async Task RunAsync(ChangeWindow window, ChangeSignal moved, CancellationToken token)
    {
        ChangeOffset storedOffset = default;
        ChangeOffset at = Begin;
        bool knowsStoredOffset = false;
        long bytesSinceSend = 0;
        while (true)
        {
            Task next = core.Changes.Of(table).Next;
            ChangeChunk? chunk = knowsStoredOffset ? await window.ReadAsync(at) : null;
            if (knowsStoredOffset && chunk is null)
            {
                Report(new LaneProgress(at, IsIdle: true), moved);
                await next.WaitAsync(token);
                continue;
            }

            IndexBatchResponse? response = null;
            bytesSinceSend += chunk?.Bytes ?? 0;
            if (chunk is null || chunk.For(destination).Count > 0 || bytesSinceSend >= Limits.IndexPassedBytesMax)
            {
                response = await SendAsync(chunk, storedOffset, token);
                if (response.Dropped)
                {
                    Report(new LaneProgress(new ChangeOffset(long.MaxValue, 0), IsIdle: true), moved);
                    return;
                }

                if (response.Error is not null)
                {
                    if (parts.Map()?.EpochOf(destination) > rangeEpoch)
                    {
                        Outdated();
                    }

                    await Task.Delay(_backoff.Next(), core.Time, token);
                    continue;
                }

                _backoff.Reset();
                bytesSinceSend = 0;
                storedOffset = ChangePositions.PlaceOf(response.Stored);
                knowsStoredOffset = true;
            }

            // The destination's offset may differ from the end of this batch, in either direction, if another leader
            // has also sent to it.
            at = chunk is not null && (response is null || storedOffset == chunk.To)
                ? chunk.To
                : Later(storedOffset, at);
            Report(new LaneProgress(at, IsIdle: false), moved);
        }
    }

    private static ChangeOffset Later(ChangeOffset left, ChangeOffset right) => left >= right ? left : right;

    private void Report(LaneProgress progress, ChangeSignal moved)
    {
        if (progress != _progress)
        {
            _progress = progress;
            moved.Pulse();
        }
    }

    /// <param name="chunk">The changes to send; null to only request the destination's stored offset.</param>
    private async Task<IndexBatchResponse> SendAsync(
        ChangeChunk? chunk, ChangeOffset storedOffset, CancellationToken token)
    {
        var request = new IndexBatchRequest
        {
            Group = destination,
            RangeEpoch = rangeEpoch,
            SourceGroup = core.State.Group,
            Table = table,
            Ask = chunk is null,
        };
        if (chunk is not null)
        {
            request.Previous = ChangePositions.Of(storedOffset);
            request.Last = ChangePositions.Of(chunk.To);
            request.Changes.AddRange(chunk.For(destination));
        }

        using CancellationTokenSource timeout = new(Limits.IndexBatchDuration, core.Time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        try
        {
            return await parts.Cluster.AskAsync(request, linked.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return new IndexBatchResponse { Error = new RequestError { Fate = RequestFate.Unknown } };
        }
    }
}

/// <summary>The progress of one destination group.</summary>
/// <param name="Place">The destination has all changes up to this offset.</param>
/// <param name="IsIdle">There were no changes after that offset.</param>
internal sealed record LaneProgress(ChangeOffset Place, bool IsIdle);
