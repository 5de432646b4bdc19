namespace DynaCluster.Node.Sequencing;

/// <summary>Splits: an entry that is made from the applied state, and that ends the epoch.</summary>
internal sealed partial class GroupSequencer
{
    private volatile PendingSplit? _split;

    /// <summary>Lets the entries in flight settle, and then appends a split. Nothing is evaluated until it is applied
    /// (hazard E4), and the next epoch reloads locks and totals.</summary>
    /// <param name="write">Builds the entry, and may wait for the disk. Returns null to cancel the split.</param>
    public Task<WriteOutcome> SplitAsync(Func<LeaderEpoch, byte[]?> write)
    {
        PendingSplit split = new(write, new SequencedBatch(null));
        lock (_queueLock)
        {
            if (_serving is null || _split is not null)
            {
                return Task.FromResult(WriteOutcome.NotApplied);
            }

            _split = split;
        }

        _signal.Set();
        return split.Batch.Fate;
    }

    private async Task AppendSplitAsync(LeaderEpoch epoch, PendingSplit split)
    {
        byte[]? entry = await _parts.Reads.RunOnDiskAsync(0, () => split.Write(epoch));
        _split = null;
        if (entry is null || !TryAppend(epoch.Leadership, split.Batch, entry))
        {
            split.Batch.Settle(WriteOutcome.NotApplied);
        }

        await WaitForOutcomeAsync(split.Batch, epoch.Leadership);
    }

    private sealed record PendingSplit(Func<LeaderEpoch, byte[]?> Write, SequencedBatch Batch);
}
