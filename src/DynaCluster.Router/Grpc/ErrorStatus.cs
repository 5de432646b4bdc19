using System.Globalization;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Messages;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Grpc;

/// <summary>The one place where errors become gRPC statuses.</summary>
public static class ErrorStatus
{
    /// <summary>DynamoDB's name of the error.</summary>
    public const string NameTrailer = "dyna-error";

    /// <summary>The number of the error's <see cref="ErrorCode"/>, if it has one.</summary>
    public const string CodeTrailer = "dyna-error-code";

    /// <summary>The item that failed a condition: an AttributeMap.</summary>
    public const string ItemTrailer = "dyna-item-bin";

    /// <summary>What became of the actions of a cancelled transaction: CancellationReasons.</summary>
    public const string ReasonsTrailer = "dyna-reasons-bin";

    /// <summary>DynamoDB's reason for throttling a request, and the ARN of the table or index.</summary>
    public const string ThrottlingReasonTrailer = "dyna-throttling-reason";

    /// <inheritdoc cref="ThrottlingReasonTrailer"/>
    public const string ThrottledResourceTrailer = "dyna-throttled-resource";

    public static RpcException Of(ApiError error)
    {
        Metadata trailers = new() { { NameTrailer, error.Type } };
        if (error.Code != ErrorCode.None)
        {
            trailers.Add(CodeTrailer, ((uint)error.Code).ToString(CultureInfo.InvariantCulture));
        }

        if (!error.Item.IsEmpty)
        {
            trailers.Add(ItemTrailer, ItemMessageWriter.Map(new MapView(error.Item.Span)).ToByteArray());
        }

        if (error.ThrottlingReason is { } throttling)
        {
            trailers.Add(ThrottlingReasonTrailer, throttling.Reason);
            trailers.Add(ThrottledResourceTrailer, throttling.Resource);
        }

        if (error.Reasons is { } reasons)
        {
            // Concatenated messages are one message, and so only one item at a time exists as objects.
            trailers.Add(ReasonsTrailer, [.. reasons.SelectMany(
                static reason => new CancellationReasons { Reasons = { MessageOf(reason) } }.ToByteArray())]);
        }

        return new RpcException(new Status(CodeOf(error), error.Message), trailers);
    }

    /// <summary>Ends a call whose message is not read.</summary>
    public static void Refuse(HttpResponse response, RpcException error)
    {
        response.ContentType = "application/grpc";
        response.Headers["grpc-status"] = ((int)error.StatusCode).ToString(CultureInfo.InvariantCulture);
        response.Headers["grpc-message"] = Uri.EscapeDataString(error.Status.Detail);
        foreach (Metadata.Entry trailer in error.Trailers)
        {
            response.Headers[trailer.Key] = trailer.Value;
        }
    }

    private static Protocol.Api.CancellationReason MessageOf(Model.Errors.CancellationReason reason) => new()
    {
        Code = reason.Code,
        Message = reason.Message ?? "",
        Item = reason.Item.IsEmpty ? null : ItemMessageWriter.Map(new MapView(reason.Item.Span)),
    };

    private static StatusCode CodeOf(ApiError error) => error.Type switch
    {
        "ValidationException" or "SerializationException" => StatusCode.InvalidArgument,
        "ConditionalCheckFailedException" or "ResourceInUseException" => StatusCode.FailedPrecondition,
        "ResourceNotFoundException" or "TableNotFoundException" or "BackupNotFoundException"
            or "ExportNotFoundException" or "PolicyNotFoundException" => StatusCode.NotFound,
        "ProvisionedThroughputExceededException" or "ThrottlingException" or "RequestLimitExceeded"
            or "LimitExceededException" or "ItemCollectionSizeLimitExceededException" => StatusCode.ResourceExhausted,
        "ServiceUnavailable" => StatusCode.Unavailable,
        "TransactionCanceledException" => StatusCode.Aborted,
        "MissingAuthenticationTokenException" or "IncompleteSignatureException" or "InvalidSignatureException"
            or "UnrecognizedClientException" or "ExpiredTokenException" => StatusCode.Unauthenticated,
        "AccessDeniedException" => StatusCode.PermissionDenied,
        _ => error.Status < 500 ? StatusCode.FailedPrecondition : StatusCode.Internal,
    };
}
