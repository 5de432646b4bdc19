using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Regions;

/// <summary>
/// A group's part in cross-region replication: serves the local region's replicators while this replica is the leader.
/// Versions from other regions go through the sequencer; other requests read the applied state after the read barrier.
/// </summary>
internal sealed class GroupReplication(GroupCore core, RegionBounds bounds) : IDisposable
{
    /// <summary>The minimum time between log messages about other regions' timestamps that are too far ahead.</summary>
    private static readonly TimeSpan s_stampsAheadPause = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private GroupShipping? _shipping;
    private long? _aheadLoggedAt;

    public async ValueTask<ReplicationResponse> AnswerAsync(ReplicationRequest request, CancellationToken token)
    {
        if (request.Batch is { } batch)
        {
            return await ApplyBatchAsync(batch, token);
        }

        if (core.Sequencer.Leadership is not { } leadership)
        {
            return new ReplicationResponse { Error = RequestErrors.NotApplied() };
        }

        using CancellationTokenSource linked =
            CancellationTokenSource.CreateLinkedTokenSource(token, leadership.Lost, _stop.Token);
        try
        {
            return await core.Log.ConfirmLeadershipAsync(leadership, linked.Token)
                ? await ReadAsync(request, ShippingOf(leadership), linked.Token)
                : new ReplicationResponse { Error = RequestErrors.NotApplied() };
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return new ReplicationResponse { Error = RequestErrors.NotApplied() };
        }
    }

    /// <summary>Detaches regions that are too far behind, raises floors, and purges tombstones.</summary>
    public async Task KeepAsync(CancellationToken token)
    {
        if (core.Sequencer.Leadership is not { } leadership)
        {
            return;
        }

        GroupShipping shipping = ShippingOf(leadership);
        await shipping.DetachAsync(token);
        await shipping.MarkAsync(token);
        await shipping.Tombstones.PurgeAsync(token);
    }

    /// <summary>Cancels the waiting requests when the replica is closed.</summary>
    public Task StopAsync() => _stop.CancelOnContextAsync();

    public void Dispose() => _stop.Dispose();

    private async Task<ReplicationResponse> ReadAsync(
        ReplicationRequest request, GroupShipping shipping, CancellationToken token) => request.AskCase switch
        {
            ReplicationRequest.AskOneofCase.Shipment => await shipping.ShipAsync(request.Shipment, token),
            ReplicationRequest.AskOneofCase.Status => new ReplicationResponse
            {
                Status = await core.Reads.RunOnDiskAsync(0, () => shipping.Report(request.Status)),
            },
            ReplicationRequest.AskOneofCase.Detach => await shipping.DetachAsync(request.Detach, token),
            ReplicationRequest.AskOneofCase.Digest => new ReplicationResponse
            {
                Digest = await core.Reads.RunOnDiskAsync(
                    request.Digest.Table, () => RangeDigestRead.Sum(core.State, request.Digest, token)),
            },
            ReplicationRequest.AskOneofCase.Versions => new ReplicationResponse
            {
                Versions = await core.Reads.RunAsync(
                    request.Versions.Table, () => RangeDigestRead.List(core.State, request.Versions)),
            },
            _ => throw new InvariantBrokenException("a replication request has a known kind"),
        };

    /// <summary>Returns the shipping state of a leadership. Each new leadership starts with a new one.</summary>
    private GroupShipping ShippingOf(Leadership leadership)
    {
        lock (_gate)
        {
            return _shipping?.Leadership == leadership
                ? _shipping
                : _shipping = new GroupShipping(leadership, core, bounds);
        }
    }

    private async Task<ReplicationResponse> ApplyBatchAsync(ReplicatedBatchRequest batch, CancellationToken token)
    {
        IReadOnlyList<ForeignVersion> versions =
            batch.IsComplete ? ForeignVersion.AllOf(batch) : ForeignVersion.LatestOf(batch);
        ReplicatedBatchResponse response = new();
        for (int done = 0; done < versions.Count;)
        {
            ReplicatedBatchAnswer answer = await core.Sequencer
                .SubmitAsync(new ReplicatedBatchWrite(batch.Target, versions, done) { IsLoad = batch.Load })
                .WaitAsync(token);
            if (answer.Error is { } error)
            {
                // Earlier parts stay applied. That is harmless, because the whole batch may be delivered again.
                return new ReplicationResponse { Error = error };
            }

            done += answer.Done;
            response.Taken += (uint)answer.Taken;
            response.VectorBytes += answer.VectorBytes;
            foreach ((uint index, long units) in answer.WriteUnits)
            {
                response.WriteUnits[index] = response.WriteUnits.GetValueOrDefault(index) + units;
            }

            ReportTimestampsAhead(answer.Ahead);
        }

        response.Older = (uint)batch.Changes.Count - response.Taken;
        return new ReplicationResponse { Batch = response };
    }

    private void ReportTimestampsAhead(int stamps)
    {
        if (stamps == 0)
        {
            return;
        }

        core.Metrics.StampsAhead(core.Log.Group, stamps);
        lock (_gate)
        {
            if (_aheadLoggedAt is { } last && core.Time.GetElapsedTime(last) < s_stampsAheadPause)
            {
                return;
            }

            _aheadLoggedAt = core.Time.GetTimestamp();
        }

        core.Events.StampsAhead(core.Log.Group);
    }
}
