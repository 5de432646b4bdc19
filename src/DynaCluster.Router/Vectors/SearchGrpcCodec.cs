using System.Runtime.InteropServices;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Items;
using DynaCluster.Model.Numbers;
using DynaCluster.Model.Vectors;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Messages;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Vectors;

/// <summary>The gRPC codec of SearchVectors.</summary>
internal static class SearchGrpcCodec
{
    public static readonly ApiCodec<SearchVectorsRequest, SearchVectorsInput, SearchVectorsResponse, SearchVectorsDone>
        Codec = new(Read, Write);

    private static void Read(SearchVectorsRequest request, ItemWriter scratch, ref SearchVectorsInput input)
    {
        input.TableName = Utf8Text.Of(request.HasTableName, request.TableName);
        input.IndexName = request.HasIndexName ? request.IndexName : null;
        input.Vector = [.. request.SearchVector.Take(Limits.VectorDimensionsMax + 1)];
        input.TopK = request.HasTopK ? request.TopK : null;
        input.Expressions.Filter = Utf8Text.Of(request.HasSearchConditionExpression, request.SearchConditionExpression);
        input.Expressions.Projection = Utf8Text.Of(request.HasProjectionExpression, request.ProjectionExpression);
        input.Expressions.Read(request.ExpressionAttributeNames, request.ExpressionAttributeValues, scratch);
        input.ReturnConsumedCapacity = Utf8Text.Of(request.HasReturnConsumedCapacity, request.ReturnConsumedCapacity);
    }

    private static void Write(SearchVectorsResponse response, in SearchVectorsDone done)
    {
        Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
        foreach (NearItem result in done.Results)
        {
            AttributeMap item = ItemMessageWriter.Map(new MapView(result.Item.Span));
            item.Values.TryGetValue(done.Call.Vector.Attribute, out AttributeValue? vector);
            foreach (AttributeValue element in vector?.L.Values ?? [])
            {
                element.N = Encoding.ASCII.GetString(
                    text[..NumberCodec.FormatSingle(MemoryMarshal.Read<float>(element.B.Span), text)]);
            }

            response.SearchResults.Add(new SearchResultItem { Item = item, Score = result.Score });
        }

        response.ConsumedCapacity = done.Call.Capacity == CapacityMode.None
            ? null
            : new VectorCapacity { VectorSearchRequestBytes = done.BilledBytes };
    }
}
