using System.Buffers.Binary;
using DynaCluster.Expressions;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Dax;

/// <summary>
/// Keeps the attribute lists that clients write with in a system table, because no error makes a client forget an id
/// (hazard D19). An item has the binary key "id", big-endian, and the list's CBOR in "list". Thread-safe.
/// </summary>
internal sealed class AttributeListStore(RouterContext context)
{
    private readonly SystemTable _table = new(context, new TableDefinition
    {
        Name = SystemTables.AttributeLists,
        PartitionKey = new KeyAttribute { Name = "id", Type = KeyType.Binary },
        BillingMode = BillingMode.PayPerRequest,
    });

    public AttributeLists Recent { get; } = new();

    /// <returns>Null if there is no such list.</returns>
    /// <exception cref="ApiException">It cannot be read now.</exception>
    public async ValueTask<AttributeList?> FindAsync(long id, CancellationToken token)
        => Recent.Find(id) ?? await ReadAsync(id, token);

    /// <summary>Completes when the list is durable.</summary>
    /// <exception cref="ApiException">It was not stored, or other names have its id.</exception>
    public async Task StoreAsync(AttributeList list, CancellationToken token)
    {
        TableSchema table = await _table.FindOrCreateAsync(token);
        byte[] item = ItemOf(list.Id, list.Encoded);
        ItemKey key = ItemKey.Of(table, new MapView(item));
        WriteRequest put = new()
        {
            Target = ItemKey.TargetOf(table),
            Kind = WriteKind.Put,
            Key = UnsafeByteOperations.UnsafeWrap(key.StorageKey),
            Item = UnsafeByteOperations.UnsafeWrap(item),
            Condition = UnsafeByteOperations.UnsafeWrap(context.Expressions
                .CompileCondition("attribute_not_exists(id)"u8, new Substitutions(default, default)).Value),
        };
        ApiError? error = (await context.Partitions.AskAsync(key.Hash, put, token)).Error;
        if (error is not null
            && (error.Type != ApiErrors.ConditionFailedType || await ReadAsync(list.Id, token) is null))
        {
            throw new ApiException(error.Status >= 500 ? ApiErrors.NotApplied : error); // it may be repeated
        }

        list.IsStored = true;
    }

    private static byte[] ItemOf(long id, byte[]? list)
    {
        Span<byte> key = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(key, id);
        using ItemWriter writer = new();
        writer.BeginMap();
        writer.Name("id"u8);
        writer.Binary(key);
        if (list is not null)
        {
            writer.Name("list"u8);
            writer.Binary(list);
        }

        writer.EndMap();
        return writer.ToArray();
    }

    private static ReadOnlySpan<byte> ListIn(GetResponse found)
        => new MapView(found.Item.Span).TryGet("list"u8, out AttributeView list) ? list.Bytes : default;

    private async Task<AttributeList?> ReadAsync(long id, CancellationToken token)
    {
        if (await _table.FindAsync(token) is not { } table)
        {
            return null;
        }

        ItemKey key = ItemKey.Of(table, new MapView(ItemOf(id, null)));
        GetRequest get = new()
        {
            Target = ItemKey.TargetOf(table),
            Key = UnsafeByteOperations.UnsafeWrap(key.StorageKey),
            Consistent = true,
        };
        Outcome<GetResponse> outcome = await context.Partitions.AskAsync(key.Hash, get, token);
        using GetResponse found = outcome.Error is { } error ? throw new ApiException(error) : outcome.Value;
        AttributeList? list = found.Found ? Recent.Remember(ListIn(found)) : null;
        list?.IsStored = true;
        return list;
    }
}
