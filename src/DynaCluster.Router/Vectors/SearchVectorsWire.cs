using System.Runtime.InteropServices;
using System.Text.Json;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Numbers;
using DynaCluster.Model.Vectors;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;

namespace DynaCluster.Router.Vectors;

/// <summary>The JSON codec of SearchVectors. DynamoDB serves it with another parser than the other operations, so a
/// required member that is null or missing has its own errors.</summary>
internal static class SearchVectorsWire
{
    public static void Read(RequestBody body, ItemWriter scratch, ref SearchVectorsInput input)
    {
        var json = new RequestJson(body);
        json.BeginObject();
        while (json.NextMember(skipsNull: false))
        {
            if (json.Reader.TokenType == JsonTokenType.Null)
            {
                CheckNull(in json, body);
            }
            else if (json.Is("TableName"u8))
            {
                input.TableName = json.ReadUtf8();
            }
            else if (json.Is("IndexName"u8))
            {
                input.IndexName = json.ReadString();
            }
            else if (json.Is("SearchVector"u8))
            {
                input.Vector = ReadVector(ref json, scratch);
            }
            else if (json.Is("TopK"u8))
            {
                input.TopK = json.ReadInteger();
            }
            else if (json.Is("ReturnConsumedCapacity"u8))
            {
                input.ReturnConsumedCapacity = json.ReadUtf8();
            }
            else if (!input.Expressions.TryRead(ref json, scratch, SearchVectorsInput.Kinds))
            {
                json.Skip();
            }
        }

        string? missing = input.TableName is null ? "TableName"
            : input.IndexName is null ? "IndexName"
            : input.Vector is null ? "SearchVector"
            : input.TopK is null ? "TopK"
            : null;
        if (missing is not null)
        {
            (int line, int column) = PositionOf(in json, body);
            throw new ApiException(ApiErrors.SearchMemberMissing(missing, line, column));
        }

        json.End();
    }

    public static void Write(ResponseWriter response, in SearchVectorsDone done)
    {
        AnswerJson json = new(response);
        json.BeginObject();
        json.Name("SearchResults"u8);
        json.BeginList();
        foreach (NearItem result in done.Results)
        {
            json.BeginObject();
            json.Name("Item"u8);
            WriteItem(ref json, new MapView(result.Item.Span), done.Call.Vector.AttributeUtf8.Span);
            json.Name("Score"u8);
            json.Double(result.Score);
            json.EndObject();
        }

        json.EndList();
        if (done.Call.Capacity != CapacityMode.None)
        {
            json.Name("ConsumedCapacity"u8);
            json.BeginObject();
            json.Name("VectorSearchRequestBytes"u8);
            json.Fraction(done.BilledBytes);
            json.Name("VectorSearchUnits"u8);
            json.Fraction(done.BilledBytes);
            json.EndObject();
        }

        json.EndObject();
        json.Flush();
    }

    private static void CheckNull(in RequestJson json, RequestBody body)
    {
        string? expected = json.Is("TableName"u8) || json.Is("IndexName"u8) ? "a string"
            : json.Is("SearchVector"u8) ? "a sequence"
            : json.Is("TopK"u8) ? "i32"
            : null;
        if (expected is not null)
        {
            (int line, int column) = PositionOf(in json, body);
            throw new ApiException(ApiErrors.SearchMemberNull(expected, line, column));
        }
    }

    /// <summary>The position of the last byte that was read.</summary>
    private static (int Line, int Column) PositionOf(in RequestJson json, RequestBody body)
    {
        ReadOnlySpan<byte> read = body.Memory.Span[..(int)json.Reader.BytesConsumed];
        return (1 + read.Count((byte)'\n'), read.Length - read.LastIndexOf((byte)'\n') - 1);
    }

    private static List<float> ReadVector(ref RequestJson json, ItemWriter scratch)
    {
        List<float> vector = [];
        int start = scratch.Length;
        for (json.BeginList(); json.NextElement(); scratch.Truncate(start))
        {
            AttributeView element = ItemJsonReader.ReadValue(ref json.Reader, scratch) is null
                ? new AttributeView(scratch.Written[start..])
                : default;
            if (vector.Count <= Limits.VectorDimensionsMax)
            {
                vector.Add(element.Type == AttributeType.Number ? NumberCodec.ToSingle(element.Bytes) : float.NaN);
            }
        }

        return vector;
    }

    private static void WriteItem(ref AnswerJson json, MapView item, ReadOnlySpan<byte> vectorName)
    {
        Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
        json.BeginObject();
        foreach (MapEntry attribute in item)
        {
            json.Name(attribute.Name);
            if (!attribute.Name.SequenceEqual(vectorName))
            {
                json.Value(attribute.Value);
                continue;
            }

            json.BeginObject();
            json.Name("L"u8);
            json.BeginList();
            foreach (AttributeView element in attribute.Value.List)
            {
                json.BeginObject();
                json.Name("N"u8);
                json.Text(text[..NumberCodec.FormatSingle(MemoryMarshal.Read<float>(element.Bytes), text)]);
                json.EndObject();
            }

            json.EndList();
            json.EndObject();
        }

        json.EndObject();
    }
}
