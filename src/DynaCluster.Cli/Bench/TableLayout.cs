using System.Buffers.Text;
using System.Text.Unicode;

namespace DynaCluster.Cli.Bench;

/// <summary>
/// The table of a load, and the JSON of its requests. As in YCSB, an item has a key and ten fields of random
/// characters, which LZ4 cannot compress. The methods return the number of bytes written, and allocate nothing.
/// </summary>
/// <param name="Name">A valid table name, which needs no escaping in JSON.</param>
/// <param name="ItemBytes">The size of an item by DynamoDB's rules, with the key and the attribute names.</param>
internal sealed record TableLayout(string Name, long Items, int ItemBytes = TableLayout.ItemBytesDefault)
{
    public const int ItemBytesDefault = 1000;
    public const int ItemBytesMin = 100;
    public const int ItemBytesMax = 400 * 1024;

    /// <summary>The most items that a Scan or Query asks for, and the items of a partition key with a sort key.
    /// </summary>
    public const int RangeItems = 100;

    private const int Fields = 10;

    /// <summary>More than the JSON around one item.</summary>
    private const int SyntaxBytesMax = 1024;

    private static readonly byte[] s_noise = CreateNoise();

    public bool HasSortKey { get; init; }

    public int RequestBytesMax => ItemBytes + SyntaxBytesMax;

    /// <summary>The items of a BatchWriteItem, which has at most about a megabyte.</summary>
    public int BatchItems => Math.Min(25, (1 << 20) / ItemBytes);

    public string Definition => $$"""
        {"TableName":"{{Name}}","BillingMode":"PAY_PER_REQUEST",
        "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}
        {{(HasSortKey ? """,{"AttributeName":"sk","AttributeType":"S"}""" : "")}}],
        "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}
        {{(HasSortKey ? """,{"AttributeName":"sk","KeyType":"RANGE"}""" : "")}}]}
        """;

    /// <summary>The bytes of all fields' values.</summary>
    private int ValueBytes
        => ItemBytes - "pkuser000000000000".Length - (HasSortKey ? "sk00".Length : 0) - (Fields * "field0".Length);

    /// <summary>The API's operation. For a read-modify-write it is the first one.</summary>
    public static ReadOnlySpan<byte> TargetOf(LoadOperation operation) => operation switch
    {
        LoadOperation.Get or LoadOperation.ReadModifyWrite => "GetItem"u8,
        LoadOperation.Put or LoadOperation.Insert => "PutItem"u8,
        LoadOperation.Update => "UpdateItem"u8,
        LoadOperation.Query => "Query"u8,
        _ => "Scan"u8,
    };

    public int WriteRequest(LoadOperation operation, long key, bool isConsistent, Random random, Span<byte> body)
    {
        Utf8.TryWrite(body, $"{{\"TableName\":\"{Name}\",", out int length);
        Span<byte> rest = body[length..];
        if (operation is LoadOperation.Put or LoadOperation.Insert)
        {
            AppendItem(ref rest, key, random);
        }
        else if (operation == LoadOperation.Update)
        {
            AppendUpdate(ref rest, key, random);
        }
        else
        {
            Append(ref rest, isConsistent ? "\"ConsistentRead\":true,"u8 : ""u8);
            AppendRead(ref rest, operation, key, random);
        }

        Append(ref rest, "}"u8);
        return body.Length - rest.Length;
    }

    /// <summary>The BatchWriteItem of the keys from the first one on.</summary>
    public int WriteBatch(long first, int count, Random random, Span<byte> body)
    {
        Utf8.TryWrite(body, $"{{\"RequestItems\":{{\"{Name}\":[", out int length);
        Span<byte> rest = body[length..];
        for (int at = 0; at < count; at++)
        {
            Append(ref rest, """{"PutRequest":{"""u8);
            AppendItem(ref rest, first + at, random);
            Append(ref rest, at + 1 < count ? "}},"u8 : "}}]}}"u8);
        }

        return body.Length - rest.Length;
    }

    private static void Append(ref Span<byte> rest, ReadOnlySpan<byte> text)
    {
        text.CopyTo(rest);
        rest = rest[text.Length..];
    }

    private static byte[] CreateNoise()
    {
        byte[] bytes = new byte[3 << 20];
        new Random(1).NextBytes(bytes);
        return Base64Url.EncodeToUtf8(bytes);
    }

    private void AppendRead(ref Span<byte> rest, LoadOperation operation, long key, Random random)
    {
        int length;
        if (operation == LoadOperation.Query)
        {
            Utf8.TryWrite(
                rest,
                $"\"KeyConditionExpression\":\"pk = :p AND sk >= :s\",\"ExpressionAttributeValues\":{{"
                + $"\":p\":{{\"S\":\"user{key / RangeItems:D12}\"}},\":s\":{{\"S\":\"{key % RangeItems:D2}\"}}",
                out length);
            rest = rest[length..];
        }
        else
        {
            Append(ref rest, operation == LoadOperation.Scan ? "\"ExclusiveStartKey\":{"u8 : "\"Key\":{"u8);
            AppendKey(ref rest, key);
        }

        Append(ref rest, "}"u8);
        if (operation is LoadOperation.Query or LoadOperation.Scan)
        {
            Utf8.TryWrite(rest, $",\"Limit\":{1 + random.Next(RangeItems)}", out length);
            rest = rest[length..];
        }
    }

    private void AppendUpdate(ref Span<byte> rest, long key, Random random)
    {
        Append(ref rest, "\"Key\":{"u8);
        AppendKey(ref rest, key);
        int field = random.Next(Fields);
        Utf8.TryWrite(
            rest,
            $"}},\"UpdateExpression\":\"SET field{field} = :v\","
            + $"\"ExpressionAttributeValues\":{{\":v\":{{\"S\":\"{ValueOf(field, random)}\"}}}}",
            out int length);
        rest = rest[length..];
    }

    private void AppendItem(ref Span<byte> rest, long key, Random random)
    {
        Append(ref rest, "\"Item\":{"u8);
        AppendKey(ref rest, key);
        for (int field = 0; field < Fields; field++)
        {
            Utf8.TryWrite(rest, $",\"field{field}\":{{\"S\":\"{ValueOf(field, random)}\"}}", out int length);
            rest = rest[length..];
        }

        Append(ref rest, "}"u8);
    }

    private void AppendKey(ref Span<byte> rest, long key)
    {
        _ = HasSortKey
            ? Utf8.TryWrite(
                rest, $"\"pk\":{{\"S\":\"user{key / RangeItems:D12}\"}},\"sk\":{{\"S\":\"{key % RangeItems:D2}\"}}",
                out int length)
            : Utf8.TryWrite(rest, $"\"pk\":{{\"S\":\"user{key:D12}\"}}", out length);
        rest = rest[length..];
    }

    /// <summary>Two values in one block of a table file almost never overlap.</summary>
    private ReadOnlySpan<byte> ValueOf(int field, Random random)
    {
        int length = (ValueBytes + field) / Fields;
        return s_noise.AsSpan(random.Next(s_noise.Length - length), length);
    }
}
