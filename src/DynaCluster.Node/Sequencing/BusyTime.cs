namespace DynaCluster.Node.Sequencing;

/// <summary>Adds up the time that a sequencer spends on the writes of clients. Restores, backfills and replication do
/// not count, because they end and a split does not (hazard E49). Any thread may read the total.</summary>
internal sealed class BusyTime
{
    private long _clientBytes;
    private long _allBytes;
    private long _ticks;

    public TimeSpan Total => TimeSpan.FromTicks(Volatile.Read(ref _ticks));

    public void Note(GroupWrite write)
    {
        _allBytes += write.QueuedBytes;
        _clientBytes += write.IsFromClient ? write.QueuedBytes : 0;
    }

    /// <summary>Divides a step's time among its writes by their sizes.</summary>
    public void EndStep(TimeProvider time, long begun)
    {
        if (_clientBytes > 0)
        {
            double share = (double)_clientBytes / _allBytes;
            Volatile.Write(ref _ticks, _ticks + (long)(share * time.GetElapsedTime(begun).Ticks));
        }

        (_clientBytes, _allBytes) = (0, 0);
    }
}
