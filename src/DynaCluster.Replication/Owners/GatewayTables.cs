using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Replication.Owners;

/// <summary>
/// Translates the ids of one call's tables and indexes between the caller's region and this cluster. It also checks the
/// call, because a request that broke an invariant would stop one voter after another (hazard G13).
/// </summary>
internal sealed class GatewayTables((GatewayTable Theirs, TableEntry Own)[] tables)
{
    private const int KeyPrefixBytes = sizeof(uint) + sizeof(ulong);

    public TableDefinition[] Definitions => [.. tables.Select(static table => table.Own.Definition)];

    /// <returns>Null unless this cluster owns all tables, and the caller has a complete replica of each.</returns>
    public static GatewayTables? Find(CatalogSnapshot catalog, GatewayRequest request)
    {
        (GatewayTable, TableEntry)[] found =
        [
            .. from theirs in request.Tables
               let own = catalog.GlobalTables.GetValueOrDefault(theirs.GlobalId)
               where own is { Definition.Status: not TableStatus.Deleting } && own.Definition.Global.IsOwner()
                   && own.Definition.Global.Find(request.Region) is { Status: TableReplicaStatus.Active } member
                   && member.Version == theirs.Membership
               select (theirs, own),
        ];
        return found.Length == request.Tables.Count ? new GatewayTables(found) : null;
    }

    public ApiError? Import(TransactRequest transaction)
        => transaction.Token.IsEmpty || transaction.Actions.Count is 0 or > Limits.TransactionActionsMax
            ? ApiErrors.GatewayCallMalformed("its token or its number of actions")
            : transaction.Actions.Select(action => Import(action, isAlone: false)).FirstOrDefault(IsError)
                ?? (transaction.Actions.DistinctBy(static action => action.Key).Count() < transaction.Actions.Count
                    ? ApiErrors.TransactionDuplicates
                    : null);

    public ApiError? Import(TransactReadRequest read) => read.Items.Count is 0 or > Limits.TransactionActionsMax
        ? ApiErrors.GatewayCallMalformed("its number of items")
        : read.Items.Select(Import).FirstOrDefault(IsError);

    public ApiError? Import(WriteRequest write, bool isAlone)
    {
        if (Find(write.Target) is not ({ } theirs, { Schema: var schema })
            || write.Kind is < WriteKind.Put or > WriteKind.Check || (isAlone && write.Kind == WriteKind.Check))
        {
            return ApiErrors.GatewayCallMalformed("its table or its kind of write");
        }

        if (!PlanHeader.IsReadable(write.Condition.Span, PlanHeader.Condition)
            || !PlanHeader.IsReadable(write.Update.Span, PlanHeader.Update))
        {
            return ApiErrors.GatewayCallMalformed("the version of its expressions");
        }

        MapView item = new(write.Item.Span);
        if (!ItemValidator.IsItem(item.Encoded) || ItemSize.OfItem(item) > Limits.ItemBytesMax
            || (write.Kind == WriteKind.Put
                ? KeyRules.CheckKeyAttributes(schema, item)
                : KeyRules.CheckKey(schema, item)) is not null)
        {
            return ApiErrors.GatewayCallMalformed("its item");
        }

        uint[] exhausted = [.. schema.GlobalIndexes
            .Where(index => theirs.Indexes.TryGetValue(index.Name, out uint id) && write.ExhaustedIndexes.Contains(id))
            .Select(static index => index.Id)];
        write.ExhaustedIndexes.Clear();
        write.ExhaustedIndexes.Add(exhausted);
        (write.Target, write.Key) = (TargetOf(schema), WithTable(write.Key, schema.Id));
        return write.Key.Span.SequenceEqual(ItemExtracts.StorageKey(schema, item))
            ? null
            : ApiErrors.GatewayCallMalformed("its key");
    }

    public ApiError? Import(GetRequest get)
    {
        if (Find(get.Target) is not (_, { Schema: var schema }) || get.Key.Length <= KeyPrefixBytes
            || !PlanHeader.IsReadable(get.Projection.Span, PlanHeader.Projection))
        {
            return ApiErrors.GatewayCallMalformed("its table, its key or the version of its expressions");
        }

        (get.Target, get.Key, get.Consistent) = (TargetOf(schema), WithTable(get.Key, schema.Id), true);
        return null;
    }

    public ApiError? Import(RangeRequest? range)
    {
        if (range is null || Find(range.Target) is not ({ } theirs, { Schema: var schema })
            || range.Index > schema.LocalIndexes.Count || range.Low.Length < sizeof(uint)
            || range.High.Length < sizeof(uint) || range.After.Length is > 0 and < sizeof(uint)
            || !PlanHeader.IsReadable(range.Filter.Span, PlanHeader.Condition)
            || !PlanHeader.IsReadable(range.Projection.Span, PlanHeader.Projection))
        {
            return ApiErrors.GatewayCallMalformed("its table, its range or the version of its expressions");
        }

        // The end of a table has the prefix of the next one.
        range.High = BinaryPrimitives.ReadUInt32BigEndian(range.High.Span) == theirs.Id
            ? WithTable(range.High, schema.Id)
            : UnsafeByteOperations.UnsafeWrap(KeyCodec.TableEnd(schema.Id));
        (range.Low, range.After) = (WithTable(range.Low, schema.Id), WithTable(range.After, schema.Id));
        (range.Target, range.Consistent) = (TargetOf(schema), true);
        range.MaxBytes = range.MaxBytes is > 0 and < Limits.PageBytesMax ? range.MaxBytes : Limits.PageBytesMax;
        return null;
    }

    /// <param name="write">The request after <see cref="Import(WriteRequest, bool)"/>.</param>
    /// <param name="isApplied">Whether this call has committed the write.</param>
    public WriteResponse Export(WriteRequest write, WriteResponse response, bool isApplied)
    {
        IndexUnits[] units = [.. response.IndexUnits];
        response.IndexUnits.Clear();
        response.IndexUnits.Add(units
            .Select(one => new IndexUnits(one) { Index = IndexOf(write.Target.Table, one.Index) })
            .Where(static one => one.Index != 0));
        response.IsMirrored =
            isApplied && write.Kind != WriteKind.Check && response.SizeBefore + response.SizeAfter > 0;
        Export(response.Error);
        return response;
    }

    public void Export(RequestError? error)
    {
        if (error?.Throttle is { } throttle)
        {
            throttle.Index = IndexOf(throttle.Table, throttle.Index);
            throttle.Table = Array.Find(tables, one => one.Own.Schema.Id == throttle.Table).Theirs?.Id ?? 0;
        }
    }

    private static bool IsError(ApiError? error) => error is not null;

    /// <summary>The caller may lack a new GSI, so the group checks the item against its own schema.</summary>
    private static Target TargetOf(TableSchema schema)
        => new() { Table = schema.Id, SchemaVersion = schema.Version, SchemaRenewed = true };

    private static ByteString WithTable(ByteString key, uint table)
    {
        byte[] own = key.ToByteArray();
        BinaryPrimitives.TryWriteUInt32BigEndian(own, table);
        return UnsafeByteOperations.UnsafeWrap(own);
    }

    private (GatewayTable? Theirs, TableEntry? Own) Find(Target? target)
        => Array.Find(tables, one => one.Theirs.Id == target?.Table);

    /// <returns>The caller's id of an index; 0 if it does not have the index. LSIs have the same ids everywhere.
    /// </returns>
    private uint IndexOf(uint table, uint index) => index < GlobalIndexSchema.FirstId ? index : (
        from one in tables
        where one.Own.Schema.Id == table
        from own in one.Own.Schema.GlobalIndexes
        where own.Id == index
        select one.Theirs.Indexes.GetValueOrDefault(own.Name)).FirstOrDefault();
}
