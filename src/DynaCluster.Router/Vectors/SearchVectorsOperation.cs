using System.Runtime.InteropServices;
using DynaCluster.Capacity.Patterns;
using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Vectors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using DynaCluster.Routing.Items;
using Google.Protobuf;

namespace DynaCluster.Router.Vectors;

/// <summary>A validated search.</summary>
internal sealed record SearchVectorsCall(
    TableSchema Table, GlobalIndexSchema Index, VectorSearchRequest Request, CapacityMode Capacity)
{
    /// <summary>Null if the request does not count for the access patterns.</summary>
    public RequestPart? Part { get; init; }

    public VectorSchema Vector => Index.Vector!; // only a vector index is found
}

internal readonly record struct SearchVectorsDone(
    SearchVectorsCall Call, IReadOnlyList<NearItem> Results, long BilledBytes);

/// <summary>Finds the entries of a vector index that are nearest to a vector.</summary>
internal sealed class SearchVectorsOperation(ItemContext context)
    : ItemOperation<SearchVectorsInput, SearchVectorsCall, SearchVectorsDone>("SearchVectors", context)
{
    public override bool IsRead => true;

    protected override ApiCodec<RequestBody, SearchVectorsInput, ResponseWriter, SearchVectorsDone> Json { get; } =
        new(SearchVectorsWire.Read, SearchVectorsWire.Write);

    protected override Outcome<SearchVectorsCall> Check(
        ref SearchVectorsInput input, ItemWriter scratch, RequestAccess access)
    {
        Constraints words = default;
        CapacityMode capacity = WireWords.Capacity(input.ReturnConsumedCapacity, ref words);
        TableLookup table = Context.FindTable(access, ItemActions.SearchVectors, input.TableName, input.IndexName);
        Outcome<Substitutions?> substitutions = input.Expressions.Substitutions(scratch);
        ApiError? error = table.NameError ?? (words.Error is { } unknown ? ApiErrors.Uncounted(unknown) : null)
            ?? CheckMembers(in input) ?? input.Expressions.CheckPresence(SearchVectorsInput.Kinds)
            ?? substitutions.Error;
        if (error is not null)
        {
            return error;
        }

        Outcome<(SearchCondition? Condition, ByteString Projection)> plans =
            Compile(in input.Expressions, substitutions.Value);
        if ((plans.Error ?? table.Missing) is { } invalid)
        {
            return invalid;
        }

        Outcome<GlobalIndexSchema> index = FindIndex(table.Entry, input.IndexName!, input.Vector!.Count); // required
        Outcome<SearchSelection> selection = index.Error is { } missing ? missing
            : plans.Value.Condition is { } condition ? condition.Bind(index.Value, !Context.Router.Options.IsStrict)
            : index.Value.Vector!.HasHash ? ApiErrors.SearchConditionMissing
            : new SearchSelection(default, []);
        if (selection.Error is not null)
        {
            return selection.Error;
        }

        byte[] prefix = PrefixOf(index.Value, selection.Value.HashValue.Span);
        VectorSearchRequest request = new()
        {
            Target = ItemKey.TargetOf(table.Schema),
            Index = index.Value.Id,
            Low = UnsafeByteOperations.UnsafeWrap(prefix),
            High = UnsafeByteOperations.UnsafeWrap(prefix.Length == 0 ? prefix : KeyCodec.PrefixEnd(prefix)),
            Vector = ByteString.CopyFrom(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(input.Vector))),
            TopK = (uint)input.TopK!.Value, // required
            Filter = UnsafeByteOperations.UnsafeWrap(selection.Value.Filter),
            Projection = plans.Value.Projection,
        };
        RequestPart? part = access.AddPart(PatternKind.Search, table.Schema);
        part?.Global = index.Value;
        part?.KeyCondition = index.Value.Vector!.HasHash ? new KeySelection([[]], [], default) : null; // as above
        part?.Condition = request.Filter;
        part?.Projection = request.Projection;
        return new SearchVectorsCall(table.Schema, index.Value, request, capacity) { Part = part };
    }

    /// <summary>Conditions on items have been decided with the index, because a search has no keys (hazard V6).
    /// </summary>
    protected override IEnumerable<ItemUse> UsesOf(SearchVectorsCall call, RequestAccess access) => [];

    /// <summary>A search consumes no read units, so only an overloaded node throttles it.</summary>
    protected override ApiError? Admit(SearchVectorsCall call, RequestAccess access)
    {
        TableCharges charges = Context.Router.Charges(access, call.Table);
        charges.Count();
        return charges.Meter.IsShed
            ? charges.Throttled(new Throttle(ThrottleCause.Overload, call.Table.Id), isWrite: false, key: default)
            : null;
    }

    protected override async ValueTask<ApiError?> ActAsync<TTarget>(
        SearchVectorsCall call, AnswerWriter<TTarget, SearchVectorsDone> write, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        TableCharges charges = Context.Router.Charges(access, call.Table);
        Outcome<NearestItems> found =
            await VectorSearch.RunAsync(Context.Router.Partitions, call.Vector, call.Request, token);
        if (found.Error is { } error)
        {
            return error.Code == ErrorCode.IndexNotFound
                ? ApiErrors.IndexNotFound(call.Index.Name)
                : charges.Explain(error, isWrite: false, ByteString.Empty);
        }

        if (found.Value.Size > Limits.SearchResponseBytesMax)
        {
            return ApiErrors.SearchResponseTooLarge;
        }

        if (access.BuildsMessages && !found.Value.Items.All(near => access.TryHold(near.Item.Span)))
        {
            return access.LackOfMemory;
        }

        long billed = Math.Max(Limits.VectorRequestBytesMin, call.Request.Vector.Length + found.Value.Size);
        charges.ChargeVectors(billed);
        charges.Meter.CountReturned(0, found.Value.Items.Count);
        call.Part?.AddRead(units: 0, found.Value.Items.Count, found.Value.Items.Count);
        write(target, new SearchVectorsDone(call, found.Value.Items, billed));
        return null;
    }

    private static ApiError? CheckMembers(in SearchVectorsInput input)
    {
        Constraints constraints = default;
        constraints.Required(input.TableName is not null, TableLookup.Member);
        TableNames.CheckIndex(input.IndexName, "indexName", ref constraints);
        int length = input.Vector!.Count; // both codecs supply it
        constraints.Length(length, 1, Limits.VectorDimensionsMax, length == 0 ? "[]" : "[...]", "searchVector");
        constraints.Required(input.TopK is not null, "topK");
        constraints.Range(input.TopK, 1, int.MaxValue, "topK");
        return constraints.Error
            ?? (input.TopK is > Limits.SearchResultsMax and var top ? ApiErrors.TopKTooLarge(top) : null)
            ?? (input.Vector.TrueForAll(float.IsFinite) ? null : ApiErrors.SearchVectorInvalid);
    }

    private static Outcome<GlobalIndexSchema> FindIndex(TableEntry table, string name, int dimensions)
    {
        GlobalIndexSchema? index = table.Schema.GlobalIndexes.FirstOrDefault(one => one.Name == name);
        GlobalIndexDefinition? definition = SharedSettings.FindLive(table.Definition, name);
        return index?.Vector is not { } vector || definition is { Status: IndexStatus.Creating, Backfilling: false }
            ? ApiErrors.IndexNotFound(name)
            : definition is { Backfilling: true } ? ApiErrors.VectorIndexBackfilling(name)
            : dimensions != vector.Dimensions ? ApiErrors.SearchVectorLength(dimensions, vector.Dimensions)
            : index;
    }

    /// <returns>Empty if the search reads the whole index.</returns>
    private static byte[] PrefixOf(GlobalIndexSchema index, ReadOnlySpan<byte> hashValue)
    {
        if (hashValue.IsEmpty)
        {
            return [];
        }

        using ItemWriter key = new(256);
        key.BeginMap();
        key.Name(index.PartitionKey[0].NameUtf8.Span);
        key.Value(new AttributeView(hashValue));
        key.EndMap();
        return GlobalIndexKeys.Prefix(index, new MapView(key.Written), sortParts: 0);
    }

    private Outcome<(SearchCondition?, ByteString)> Compile(in ExpressionMembers given, Substitutions? substitutions)
    {
        if (substitutions is null)
        {
            return (null, ByteString.Empty);
        }

        ExpressionCompiler compiler = Context.Router.Expressions;
        Outcome<SearchCondition>? condition = given.Filter is { } text
            ? compiler.CompileSearchCondition(text.Span, substitutions)
            : default(Outcome<SearchCondition>?);
        Outcome<ByteString> projection = ProjectionPlan.Of(compiler, given.Projection, substitutions);
        return (condition?.Error ?? projection.Error ?? substitutions.CheckAllUsed()) is { } error
            ? error
            : (condition?.Value, projection.Value);
    }
}
