using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;

namespace DynaCluster.Cluster.Tests.Encryption;

/// <summary>Writes random texts as keys and values, and searches files for them. They do not compress, so a plain file
/// shows them even if it is compressed.</summary>
internal sealed class KnownValues
{
    public const string Table = "things";

    private readonly Dictionary<string, string> _texts = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public IEnumerable<string> Names => _texts.Keys.Order(StringComparer.Ordinal);

    /// <summary>The same text for the same name.</summary>
    public string this[string name] => _texts.TryGetValue(name, out string? text)
        ? text
        : _texts[name] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(24));

    public static async Task<int> CountAsync(AmazonDynamoDBClient client, string table = Table)
        => (await client.ScanAsync(new ScanRequest(table) { ConsistentRead = true }, Token)).Count ?? 0;

    /// <summary>Creates a table with both kinds of index, a stream and TTL, and writes 10 items to it.</summary>
    public async Task WriteAsync(AmazonDynamoDBClient client, SSESpecification? encryption = null)
    {
        Projection all = new() { ProjectionType = ProjectionType.ALL };
        KeySchemaElement hash = new("pk", KeyType.HASH);
        await client.CreateTableAsync(
            new CreateTableRequest
            {
                TableName = Table,
                BillingMode = BillingMode.PAY_PER_REQUEST,
                AttributeDefinitions = [.. "pk sk l g".Split(' ').Select(name => new AttributeDefinition(name, "S"))],
                KeySchema = [hash, new("sk", KeyType.RANGE)],
                LocalSecondaryIndexes =
                    [new() { IndexName = "local", KeySchema = [hash, new("l", "RANGE")], Projection = all }],
                GlobalSecondaryIndexes =
                    [new() { IndexName = "global", KeySchema = [new("g", "HASH")], Projection = all }],
                StreamSpecification =
                    new() { StreamEnabled = true, StreamViewType = StreamViewType.NEW_AND_OLD_IMAGES },
                SSESpecification = encryption,
            },
            Token);
        await Clients.WaitForActiveAsync(client, Table);
        await client.UpdateTimeToLiveAsync(
            new() { TableName = Table, TimeToLiveSpecification = new() { Enabled = true, AttributeName = "ends" } },
            Token);
        await client.PutItemAsync(Table, NewItem("put"), Token);
        await client.PutItemAsync(Table, NewItem("deleted"), Token);
        await client.DeleteItemAsync(Table, NewItem("deleted").Take(2).ToDictionary(), Token);
        await client.BatchWriteItemAsync(
            new BatchWriteItemRequest(new() { [Table] = [new(new PutRequest(NewItem("batch")))] }), Token);
        await client.TransactWriteItemsAsync(
            new()
            {
                ClientRequestToken = "token",
                TransactItems = [.. Enumerable.Range(0, 8).Select(at
                    => new TransactWriteItem { Put =
                        new() { TableName = Table, Item = NewItem($"transaction {at}") } })],
            },
            Token);
    }

    public Dictionary<string, AttributeValue> NewItem(string name) => new()
    {
        ["pk"] = new(this[name + " pk"]),
        ["sk"] = new(this[name + " sk"]),
        ["l"] = new(this[name + " local key"]),
        ["g"] = new(this[name + " global key"]),
        ["v"] = new(this[name + " value"]),
        ["ends"] = new() { N = "99999999999" },
    };

    /// <summary>The names of the texts that some file below these directories contains. A partition key also counts if
    /// its hash on the ring is found. The server must not be running.</summary>
    public string[] FindIn(params string[] folders)
    {
        byte[][] files = [.. folders.SelectMany(folder => Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
            .Where(static file => Path.GetFileName(file) != "ballast").Select(File.ReadAllBytes).SelectMany(Unpacked)];
        return [.. Names.Where(name => PatternsOf(name).Any(
            pattern => files.Any(file => file.AsSpan().IndexOf(pattern) >= 0)))];
    }

    /// <summary>A file, and the content of its blocks if it is a plain file of an archive.</summary>
    private static IEnumerable<byte[]> Unpacked(byte[] file)
    {
        List<byte[]> parts = [file];
        try
        {
            for (ReadOnlySpan<byte> rest = file; !rest.IsEmpty; rest =
                rest[Archive.Formats.Blocks.LengthOf(rest, "")..])
            {
                parts.Add(Archive.Formats.Blocks.Decode(rest, ""));
            }
        }
        catch (Archive.Formats.ArchiveDamagedException)
        {
            // It is another kind of file.
        }

        return parts;
    }

    private IEnumerable<byte[]> PatternsOf(string name)
    {
        byte[] text = Encoding.UTF8.GetBytes(_texts[name]), hash = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(
            hash, KeyCodec.Hash(new AttributeView([(byte)AttributeType.String, (byte)text.Length, .. text])));
        return name.EndsWith(" pk", StringComparison.Ordinal) ? [text[8..24], hash] : [text[8..24]];
    }
}
