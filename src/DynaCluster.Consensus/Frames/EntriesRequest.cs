using DynaCluster.Consensus.Links;
using DynaCluster.Model;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Frames;

/// <summary>
/// Raft's AppendEntries request. Layout: format u8, term i64, previous index i64, previous term i64, commit index i64,
/// common index i64, count i32; then for each entry: term i64, kind u8, length i32, payload.
/// </summary>
/// <param name="Previous">The log position before the first entry.</param>
/// <param name="Entries">Contiguous entries; empty if the leader only reports its commit index.</param>
/// <param name="CommitIndex">The leader's commit index.</param>
public sealed record EntriesRequest(
    long Term, LogPosition Previous, IReadOnlyList<LogEntry> Entries, long CommitIndex) : IFrameBody
{
    private const int HeadBytes = 1 + sizeof(long) + FrameFormat.PositionBytes + (2 * sizeof(long)) + sizeof(int);
    private const int EntryHeadBytes = sizeof(long) + 1 + sizeof(int);

    /// <summary>The index up to which all voters have the log, as far as the leader knows.</summary>
    public long CommonIndex { get; init; }

    /// <summary>Whether the request only reports the commit index, and needs no response. It is not encoded.</summary>
    public bool IsNotice { get; init; }

    bool IFrameBody.ContinuesInline => true;

    public int Bytes
    {
        get
        {
            int bytes = HeadBytes + (Entries.Count * EntryHeadBytes);
            for (int i = 0; i < Entries.Count; i++)
            {
                bytes += Entries[i].Payload.Length;
            }

            return bytes;
        }
    }

    /// <summary>Whether a request with this entry alone can be sent.</summary>
    internal static bool FitsFrame(in LogEntry entry)
        => FrameHeader.EncodedBytes + HeadBytes + EntryHeadBytes + entry.Payload.Length <= Limits.FrameBytesMax;

    /// <returns>The request, whose payloads are slices of <paramref name="body"/>, or null if the body is not a request
    /// in this format.</returns>
    internal static EntriesRequest? Decode(ReadOnlyMemory<byte> body)
    {
        if (!FrameFormat.IsCurrent(body.Span, HeadBytes))
        {
            return null;
        }

        var fields = new FieldReader(body.Span[1..]);
        long term = fields.Int64();
        LogPosition previous = fields.Position();
        long commit = fields.Int64();
        long common = fields.Int64();
        int count = fields.Int32();
        if (count < 0 || count > fields.Left / EntryHeadBytes)
        {
            return null;
        }

        var entries = new LogEntry[count];
        for (int i = 0; i < count; i++)
        {
            if (fields.Left < EntryHeadBytes)
            {
                return null;
            }

            (long entryTerm, LogEntryKind kind, int length) = (
                fields.Int64(), (LogEntryKind)fields.Byte(), fields.Int32());
            if (length < 0 || length > fields.Left)
            {
                return null;
            }

            ReadOnlyMemory<byte> payload = body.Slice(body.Length - fields.Left, length);
            entries[i] = new LogEntry(previous.Index + 1 + i, entryTerm, kind, payload);
            fields.Skip(length);
        }

        return new EntriesRequest(term, previous, entries, commit) { CommonIndex = common };
    }

    public void Write(Span<byte> body)
    {
        var fields = new FieldWriter(body);
        fields.Byte(FrameFormat.Current);
        fields.Int64(Term);
        fields.Position(Previous);
        fields.Int64(CommitIndex);
        fields.Int64(CommonIndex);
        fields.Int32(Entries.Count);
        for (int i = 0; i < Entries.Count; i++)
        {
            LogEntry entry = Entries[i];
            fields.Int64(entry.Term);
            fields.Byte((byte)entry.Kind);
            fields.Int32(entry.Payload.Length);
            fields.Bytes(entry.Payload.Span);
        }
    }
}
