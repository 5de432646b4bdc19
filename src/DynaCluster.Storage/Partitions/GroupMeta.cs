using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Topology;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Storage.Partitions;

/// <summary>
/// The applied index, epoch and other metadata of a group's state. Immutable; written as one record with each applied
/// batch of entries.
/// </summary>
public sealed record GroupMeta
{
    private const byte Format = 1;

    /// <summary>
    /// The minimum reader of the state, unless an entry has required a newer one. It matters because older replicas
    /// fetch copies of the state.
    /// </summary>
    private const byte ReaderNeeded = 1;

    private const int BytesMin = 2 + (6 * sizeof(long));
    private const int Bytes = BytesMin + sizeof(long);
    private const int SplitBytes = Bytes + (3 * sizeof(long));

    public static GroupMeta Empty { get; } = new();

    /// <summary>Log index of the last applied entry of any kind; 0: none.</summary>
    public long AppliedIndex { get; init; }

    public long AppliedTerm { get; init; }

    /// <summary>Leader epoch: the log index of the last applied barrier; 0: none.</summary>
    public long Epoch { get; init; }

    /// <summary>Log index of the last accepted effects entry or split, or of the barrier if none followed it.</summary>
    public long LastEffectIndex { get; init; }

    /// <summary>The highest version timestamp that may advance the group's clock.</summary>
    public ulong HighestStamp { get; init; }

    public ulong HighestCommittedAt { get; init; }

    /// <summary>
    /// The highest minimum reader of any applied entry. The state records it because the log is eventually trimmed.
    /// </summary>
    public byte NeededReader { get; init; } = ReaderNeeded;

    /// <summary>The version of the hash range that the group owns. Only the group's own log changes it.</summary>
    public ulong RangeEpoch { get; init; } = PartitionMap.FoundingEpoch;

    /// <summary>The bounds of the range, both inclusive. Until its first split, a group does not know them, and relies
    /// on the routers.</summary>
    public (ulong Low, ulong High) Hashes { get; init; } = (0, ulong.MaxValue);

    /// <summary>The index of the split that created the group; 0 if none did. Earlier changes are the parent's.
    /// </summary>
    public long OriginIndex { get; init; }

    public bool HasSplit => RangeEpoch > PartitionMap.FoundingEpoch;

    public bool Owns(ulong hash) => hash >= Hashes.Low && hash <= Hashes.High;

    /// <param name="key">The storage key of an item.</param>
    public bool Owns(ReadOnlySpan<byte> key) => !HasSplit || Owns(KeyCodec.HashOf(key));

    internal byte[] Encode()
    {
        byte[] bytes = new byte[HasSplit ? SplitBytes : Bytes];
        bytes[0] = Format;
        bytes[1] = NeededReader;
        Span<byte> rest = bytes.AsSpan(2);
        BinaryPrimitives.WriteInt64LittleEndian(rest, AppliedIndex);
        BinaryPrimitives.WriteInt64LittleEndian(rest[8..], AppliedTerm);
        BinaryPrimitives.WriteInt64LittleEndian(rest[16..], Epoch);
        BinaryPrimitives.WriteInt64LittleEndian(rest[24..], LastEffectIndex);
        BinaryPrimitives.WriteUInt64LittleEndian(rest[32..], HighestStamp);
        BinaryPrimitives.WriteUInt64LittleEndian(rest[40..], HighestCommittedAt);
        BinaryPrimitives.WriteUInt64LittleEndian(rest[48..], RangeEpoch);
        if (HasSplit)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(rest[56..], Hashes.Low);
            BinaryPrimitives.WriteUInt64LittleEndian(rest[64..], Hashes.High);
            BinaryPrimitives.WriteInt64LittleEndian(rest[72..], OriginIndex);
        }

        return bytes;
    }

    internal static GroupMeta Decode(byte[]? bytes, uint group)
    {
        if (bytes is null)
        {
            return Empty;
        }

        if (bytes.Length < 2 || bytes[1] > EntryFormat.Reader)
        {
            throw new NewerStateException(
                $"The state of group {group} was written in format {(bytes.Length > 1 ? bytes[1] : 0)} by a newer "
                + $"version, but this build reads only formats up to {EntryFormat.Reader}. Start the newer version of "
                + "dynacluster on this data directory.");
        }

        Invariant.That(bytes.Length >= BytesMin);
        ReadOnlySpan<byte> rest = bytes.AsSpan(2);
        return new GroupMeta
        {
            NeededReader = bytes[1],
            AppliedIndex = BinaryPrimitives.ReadInt64LittleEndian(rest),
            AppliedTerm = BinaryPrimitives.ReadInt64LittleEndian(rest[8..]),
            Epoch = BinaryPrimitives.ReadInt64LittleEndian(rest[16..]),
            LastEffectIndex = BinaryPrimitives.ReadInt64LittleEndian(rest[24..]),
            HighestStamp = BinaryPrimitives.ReadUInt64LittleEndian(rest[32..]),
            HighestCommittedAt = BinaryPrimitives.ReadUInt64LittleEndian(rest[40..]),

            // A state that version 0.1 wrote before this field existed belongs to a group that was never split.
            RangeEpoch = rest.Length > 48
                ? BinaryPrimitives.ReadUInt64LittleEndian(rest[48..])
                : PartitionMap.FoundingEpoch,
            Hashes = bytes.Length < SplitBytes ? Empty.Hashes : (
                BinaryPrimitives.ReadUInt64LittleEndian(rest[56..]),
                BinaryPrimitives.ReadUInt64LittleEndian(rest[64..])),
            OriginIndex = bytes.Length < SplitBytes ? 0 : BinaryPrimitives.ReadInt64LittleEndian(rest[72..]),
        };
    }
}

/// <summary>State that a newer version wrote; the message says what to do.</summary>
public sealed class NewerStateException(string message) : Exception(message);
