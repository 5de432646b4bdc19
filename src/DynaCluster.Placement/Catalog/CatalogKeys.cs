using System.Buffers.Binary;
using System.Text;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>
/// The catalog's record types, persisted as the first byte of each key in ColumnFamily.Catalog. The stored values are
/// messages from catalog.proto or identity.proto.
/// </summary>
public enum CatalogRecord : byte
{
    Cluster = 1,
    Counters = 2,

    /// <summary>Followed by account, 00 and the table's name.</summary>
    Table = 3,

    /// <summary>All of them.</summary>
    Nodes = 4,

    /// <summary>Followed by the group, u32 big-endian.</summary>
    Placement = 5,

    /// <summary>Followed by account, 00, the table's name, 00 and the label.</summary>
    Stream = 6,

    /// <summary>All of them.</summary>
    Regions = 7,

    /// <summary>All of them.</summary>
    AbsentTables = 8,

    /// <summary>All of them, as in identity.proto.</summary>
    Identities = 9,

    Recovery = 10,

    /// <summary>Followed by its id, u32 big-endian.</summary>
    ImportJob = 11,

    /// <summary>Followed by the kind u8, the creation time i64 and the number u32, big-endian.</summary>
    Job = 12,

    /// <summary>Followed by the kind u8 and the name.</summary>
    Access = 13,

    /// <summary>Followed by the id of the table or GSI u32 big-endian, and 00 for reads or 01 for writes.</summary>
    ScalingActivities = 14,
    UsageState = 15,

    /// <summary>Followed by the UTC day and the table's id, both u32 big-endian.</summary>
    Usage = 16,

    /// <summary>Followed by the kind u8 and a name in upper case, it reserves all spellings of a name that the IAM API
    /// has created. Old catalogs also have this byte alone, which is ignored.</summary>
    Iam = 17,
}

/// <summary>Keys of the catalog's records.</summary>
public static class CatalogKeys
{
    public static ReadOnlySpan<byte> Cluster => [(byte)CatalogRecord.Cluster];

    public static ReadOnlySpan<byte> Counters => [(byte)CatalogRecord.Counters];

    public static ReadOnlySpan<byte> Nodes => [(byte)CatalogRecord.Nodes];

    public static ReadOnlySpan<byte> Regions => [(byte)CatalogRecord.Regions];

    public static ReadOnlySpan<byte> AbsentTables => [(byte)CatalogRecord.AbsentTables];

    public static ReadOnlySpan<byte> Identities => [(byte)CatalogRecord.Identities];

    public static byte[] Placement(uint group) => Numbered(CatalogRecord.Placement, group);

    public static ReadOnlySpan<byte> Recovery => [(byte)CatalogRecord.Recovery];

    public static byte[] Job(JobId id)
    {
        byte[] key = new byte[2 + sizeof(long) + sizeof(uint)];
        (key[0], key[1]) = ((byte)CatalogRecord.Job, unchecked((byte)id.Kind));
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(2), id.CreatedAtMs);
        BinaryPrimitives.WriteUInt32BigEndian(key.AsSpan(2 + sizeof(long)), id.Number);
        return key;
    }

    public static byte[] Access(AccessKind kind, string name)
        => [(byte)CatalogRecord.Access, unchecked((byte)kind), .. Encoding.UTF8.GetBytes(name)];

    public static byte[] IamName(AccessKind kind, string name)
        => [(byte)CatalogRecord.Iam, unchecked((byte)kind), .. Encoding.UTF8.GetBytes(name.ToUpperInvariant())];

    public static byte[] ImportJob(uint id) => Numbered(CatalogRecord.ImportJob, id);

    public static byte[] ScalingActivities(uint resource, bool isWrite)
        => [.. Numbered(CatalogRecord.ScalingActivities, resource), isWrite ? (byte)1 : (byte)0];

    public static ReadOnlySpan<byte> UsageState => [(byte)CatalogRecord.UsageState];

    public static byte[] Usage(uint day, uint table)
        => [.. Numbered(CatalogRecord.Usage, day), .. Numbered(CatalogRecord.Usage, table).AsSpan(1)];

    private static byte[] Numbered(CatalogRecord record, uint number)
    {
        byte[] key = new byte[1 + sizeof(uint)];
        key[0] = (byte)record;
        BinaryPrimitives.WriteUInt32BigEndian(key.AsSpan(1), number);
        return key;
    }

    /// <summary>Tables are named by account and name; neither holds a zero byte.</summary>
    public static byte[] Table(string account, string name)
    {
        byte[] key = new byte[2 + Encoding.UTF8.GetByteCount(account) + Encoding.UTF8.GetByteCount(name)];
        key[0] = (byte)CatalogRecord.Table;
        int length = Encoding.UTF8.GetBytes(account, key.AsSpan(1));
        Encoding.UTF8.GetBytes(name, key.AsSpan(2 + length));
        return key;
    }

    /// <summary>Streams outlive their tables: they have keys of their own, by the table's name and their
    /// label.</summary>
    public static byte[] Stream(string account, string tableName, string label)
        => Encoding.UTF8.GetBytes($"{(char)CatalogRecord.Stream}{account}\0{tableName}\0{label}");
}
