using System.Buffers.Binary;
using System.Formats.Cbor;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;

namespace DynaCluster.Router.Dax;

/// <summary>
/// The names of an item's attributes other than its key, which DAX sends once and then refers to by an id. Clients keep
/// ids for ever, so an id follows from the names, and never means other names after a restart (hazard D18).
/// </summary>
internal sealed class AttributeList
{
    /// <summary>The memory for each name, besides its text.</summary>
    public const int NameBytes = 16;

    private const long EmptyId = 1;

    /// <summary>JavaScript's integers have 53 bits.</summary>
    private const int IdBits = 52;

    /// <param name="encoded">A CBOR array of texts, in the form that <see cref="Of"/> makes.</param>
    public AttributeList(byte[] encoded)
    {
        (Encoded, Id) = (encoded, IdOf(encoded));
        CborReader reader = CborExtensions.ReaderOf(encoded);
        Names = [.. Enumerable.Range(0, reader.ReadStartArray() ?? 0).Select(_ => reader.ReadUtf8())];
    }

    public static AttributeList Empty { get; } = new([0x80]) { IsStored = true };

    public long Id { get; }

    public byte[] Encoded { get; }

    /// <summary>UTF-8, in the order of an item's values.</summary>
    public ReadOnlyMemory<byte>[] Names { get; }

    /// <summary>Whether it is known to be in the system table.</summary>
    public bool IsStored { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>About the memory that it takes.</summary>
    public int Bytes => 200 + Encoded.Length + (NameBytes * Names.Length);

    public static long IdOf(ReadOnlySpan<byte> encoded)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(encoded, hash);
        return encoded.Length == 1
            ? EmptyId
            : EmptyId + 1 + (long)(BinaryPrimitives.ReadUInt64BigEndian(hash) >> (64 - IdBits));
    }

    /// <summary>The list that a client has sent, in one form however the client encodes lengths.</summary>
    /// <exception cref="ApiException">No item can have these names.</exception>
    public static AttributeList Of(CborReader names)
    {
        CborWriter writer = new(CborConformanceMode.Lax, convertIndefiniteLengthEncodings: true);
        HashSet<string> seen = [];
        writer.WriteStartArray(null);
        for (names.ReadStartArray(); names.HasNext();)
        {
            ReadOnlyMemory<byte> name = names.ReadUtf8();
            ApiError? error = name.IsEmpty ? ApiErrors.AttributeNameEmpty
                : name.Length > Limits.AttributeNameBytesMax ? ApiErrors.AttributeNameTooLong
                : writer.BytesWritten > Limits.ItemBytesMax ? ApiErrors.ItemTooLarge()
                : seen.Add(Encoding.UTF8.GetString(name.Span)) ? null
                : ApiErrors.DaxMalformed("An attribute list has a name twice.");
            writer.WriteUtf8(error is null ? name.Span : throw new ApiException(error));
        }

        writer.WriteEndArray();
        return new AttributeList(writer.Encode());
    }
}
