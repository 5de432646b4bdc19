using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Storage.Engines;
using DynaCluster.Telemetry.Traces;

namespace DynaCluster.Node.Sequencing;

/// <summary>Submission: reads what a write needs, from the cache or on the read pool, and queues the write.</summary>
internal sealed partial class GroupSequencer
{
    /// <summary>Completes with the write's response. Writes that are submitted one after another may be evaluated in
    /// any order.</summary>
    public Task<TResponse> SubmitAsync<TResponse>(GroupWrite<TResponse> write)
        where TResponse : class
    {
        write.Stages = Spans.Current is null ? null : new WriteStages();
        write.Memory = write.IsCharged ? new MemoryShare(_parts.Memory, isAdmitted: true) : null;
        if (_parts.Reads.TryCached((this, write), static one => one.Item1.Prefetch(one.write), out _) is { } missed)
        {
            return SubmitFromDiskAsync(write, missed);
        }

        Enqueue(write);
        return CompletionOf(write);
    }

    private static Task<TResponse> CompletionOf<TResponse>(GroupWrite<TResponse> write)
        where TResponse : class
        => write.Stages is { } stages ? TraceAsync(write.Completion, stages) : write.Completion;

    private static async Task<TResponse> TraceAsync<TResponse>(Task<TResponse> completion, WriteStages stages)
    {
        TResponse response = await completion;
        stages.End();
        return response;
    }

    private async Task<TResponse> SubmitFromDiskAsync<TResponse>(
        GroupWrite<TResponse> write, IReadOnlyList<StoredKey> missed)
        where TResponse : class
    {
        write.Memory?.Clear(); // the prefetch begins again
        if (_parts.Reads.IsFull(write.ReadTable))
        {
            write.EndBusy();
        }
        else
        {
            Enqueue(await _parts.Reads.RunOnDiskAsync(write.ReadTable, () => Prefetch(write), missed));
        }

        return await CompletionOf(write);
    }

    /// <summary>Returns a write to the queue after its evaluation has needed a value that was not cached.</summary>
    private async Task ResubmitAsync(GroupWrite write, IReadOnlyList<StoredKey> missed)
    {
        try
        {
            Enqueue(await _parts.Reads.RunOnDiskAsync(write.ReadTable, () =>
            {
                foreach (StoredKey key in missed)
                {
                    _parts.State.Read(key.Family, key.Key)?.Dispose();
                }

                return Prefetch(write);
            }));
        }
        catch (ObjectDisposedException)
        {
            write.End(WriteOutcome.NotApplied); // the replica is closing
        }
        catch (Exception fault) when (fault is not InvariantBrokenException)
        {
            Fail(write, fault);
        }
    }

    private GroupWrite Prefetch(GroupWrite write)
    {
        try
        {
            write.LacksMemory = false;
            write.Prefetch(_parts.State, _parts.Schemas);
            write.TryHold(write.PrefetchedBytes);
            return write;
        }
        catch (Exception)
        {
            write.Memory?.Clear();
            throw;
        }
    }

    private void Enqueue(GroupWrite write)
    {
        bool queued = false;
        bool accepting;
        lock (_queueLock)
        {
            accepting = _accepting;
            if (accepting)
            {
                write.ArrivedAt = _parts.Time.GetTimestamp();
                queued = !write.LacksMemory && _queues.TryAdd(write);
            }
        }

        if (queued)
        {
            _signal.Set();
        }
        else if (accepting)
        {
            _parts.Metrics.Throttled(_parts.Log.Group);
            if (write.LacksMemory)
            {
                write.EndWithoutMemory();
            }
            else if (write.QueuedBytes > Limits.UncountedBytesMax)
            {
                write.EndBusy(); // a few large writes fill the queue, so a retry soon finds space
            }
            else
            {
                write.EndThrottled();
            }
        }
        else
        {
            write.End(WriteOutcome.NotApplied);
        }
    }
}
