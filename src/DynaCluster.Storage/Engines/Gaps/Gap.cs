namespace DynaCluster.Storage.Engines.Gaps;

/// <summary>A key range [Low, High) that has no live key. Its bounds are plaintext.</summary>
/// <param name="Tombstones">About how many tombstones a cursor would pass in it.</param>
internal sealed record Gap(byte[] Low, byte[] High, long Tombstones)
{
    /// <summary>How often puts have divided the range that was found empty.</summary>
    public int Divisions { get; init; }

    /// <summary>Orders gaps by the time at which they were found.</summary>
    public long Serial { get; init; }

    /// <summary>The cursors that have been given this gap. Changed under the lock of its map.</summary>
    public long Uses { get; set; }
}
