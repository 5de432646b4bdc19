namespace DynaCluster.Storage.Entries;

/// <summary>
/// An entry requires a newer version to read it. The group stops before that entry, so nothing is skipped or lost.
/// </summary>
public sealed class UnreadableEntryException : Exception
{
    public UnreadableEntryException(byte kind, byte format, byte minimumReader, long index = 0, uint group = 0)
        : base(
            $"Log entry {index} of group {group} (kind {kind}, format {format}) needs reader {minimumReader}, but this "
            + $"build is reader {EntryFormat.Reader}. A newer version wrote it. The group stopped before this entry, "
            + "and no data is lost. Start the newer version of dynacluster on this node.")
    {
        Kind = kind;
        Format = format;
        MinimumReader = minimumReader;
        Index = index;
    }

    public byte Kind { get; }

    public byte Format { get; }

    public byte MinimumReader { get; }

    /// <summary>The entry's log index; 0 if only its bytes are known.</summary>
    public long Index { get; }

    internal UnreadableEntryException At(long index, uint group) => new(Kind, Format, MinimumReader, index, group);
}
