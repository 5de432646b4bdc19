using System.Formats.Cbor;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;

namespace DynaCluster.Router.Dax;

/// <summary>Writes errors. Clients take an exception's type, and whether to retry, from its list of codes.</summary>
internal static class DaxErrors
{
    /// <param name="tableOf">The table of a transaction's action; null if it is unknown.</param>
    public static CborWriter Write(
        ApiError error, string requestId, AttributeLists lists, Func<int, TableSchema?> tableOf)
    {
        CborWriter writer = CborExtensions.NewWriter();
        int[] codes = CodesOf(error);
        writer.WriteStartArray(codes.Length);
        Array.ForEach(codes, writer.WriteInt32);
        writer.WriteEndArray();
        writer.WriteTextString(error.Message);
        writer.WriteStartArray(error.Reasons is null ? 3 : 4);
        writer.WriteTextString(requestId);
        writer.WriteTextString(error.Type);
        writer.WriteInt32(error.Status);
        if (error.Reasons is { } reasons)
        {
            WriteReasons(writer, reasons, lists, tableOf);
        }

        writer.WriteEndArray();
        return writer;
    }

    private static void WriteReasons(
        CborWriter writer, IReadOnlyList<CancellationReason> reasons, AttributeLists lists, Func<int,
        TableSchema?> tableOf)
    {
        DaxItemWriter items = new(writer, lists);
        writer.WriteStartArray(3 * reasons.Count);
        foreach ((int action, CancellationReason reason) in reasons.Index())
        {
            writer.WriteTextString(reason.Code);
            if (reason.Message is null)
            {
                writer.WriteNull();
            }
            else
            {
                writer.WriteTextString(reason.Message);
            }

            if (!reason.Item.IsEmpty && tableOf(action) is { } table)
            {
                items.WriteValues(table, new MapView(reason.Item.Span));
            }
            else
            {
                writer.WriteNull();
            }
        }

        writer.WriteEndArray();
    }

    private static int[] CodesOf(ApiError error) => error.Type switch
    {
        "ServiceUnavailable" => [1, 37], // not applied, so even a write is retried
        ApiErrors.AccessDeniedType => [4, 37, 38, 42],
        "MissingAuthenticationTokenException" or "ExpiredTokenException" => [4, 23, 31, 33], // the client signs again
        "UnrecognizedClientException" or "InvalidSignatureException" or "IncompleteSignatureException"
            => [4, 23, 31, 32],
        "UnknownOperationException" => [4, 37, 38, 44],
        _ => [4, 37, 38, 39, error.Type switch
        {
            ApiErrors.ProvisionedThroughputExceededType => 40,
            "ResourceNotFoundException" => 41,
            ApiErrors.ConditionFailedType => 43,
            "ResourceInUseException" => 45,
            "InternalServerError" => 47,
            "ItemCollectionSizeLimitExceededException" => 48,
            "LimitExceededException" => 49,
            ApiErrors.ThrottlingType => 50,
            "TransactionConflictException" => 57,
            "TransactionCanceledException" => 58,
            "TransactionInProgressException" => 59,
            "IdempotentParameterMismatchException" => 60,
            ApiErrors.RequestLimitExceededType => 61,
            _ => 46,
        }],
    };
}
