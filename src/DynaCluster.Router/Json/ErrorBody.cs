using System.Buffers;
using System.Text;
using System.Text.Json;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;

namespace DynaCluster.Router.Json;

/// <summary>Writes the body of every error response: the only place where errors become JSON.</summary>
internal static class ErrorBody
{
    private const string Model = "com.amazonaws.dynamodb.v20120810#";
    private const string Validate = "com.amazon.coral.validate#";
    private const string Service = "com.amazon.coral.service#";

    public static void Write(ApiError error, ResponseWriter response)
    {
        response.Reset();
        Utf8JsonWriter json = response.Json;
        json.WriteStartObject();
        json.WriteString("__type"u8, NamespaceOf(error.Type) + error.Type);
        if (error.Message.Length > 0)
        {
            json.WriteString(IsCapital(error.Type) ? "Message"u8 : "message"u8, error.Message);
        }

        if (error.ThrottlingReason is { } throttling)
        {
            json.WriteStartArray(
                error.Type == ApiErrors.ThrottlingType ? "throttlingReasons"u8 : "ThrottlingReasons"u8);
            json.WriteStartObject();
            json.WriteString("reason"u8, throttling.Reason);
            json.WriteString("resource"u8, throttling.Resource);
            json.WriteEndObject();
            json.WriteEndArray();
        }

        if (error.Item.IsEmpty && error.Reasons is null)
        {
            json.WriteEndObject();
            return;
        }

        // Items are written as bytes, behind the JSON writer's back: its own part ends here.
        json.Flush();
        AnswerJson rest = new(response);
        if (error.Reasons is { } reasons)
        {
            response.Write(",\"CancellationReasons\":"u8);
            Write(ref rest, reasons);
        }
        else
        {
            response.Write(",\"Item\":"u8);
            rest.Item(new MapView(error.Item.Span));
        }

        rest.Flush();
        response.Write("}"u8);
    }

    private static void Write(ref AnswerJson json, IReadOnlyList<CancellationReason> reasons)
    {
        json.BeginList();
        foreach (CancellationReason reason in reasons)
        {
            json.BeginObject();
            json.Name("Code"u8);
            json.Text(Encoding.UTF8.GetBytes(reason.Code));
            if (!reason.Item.IsEmpty)
            {
                json.Name("Item"u8);
                json.Item(new MapView(reason.Item.Span));
            }

            if (reason.Message is { } message)
            {
                json.Name("Message"u8);
                json.Text(Encoding.UTF8.GetBytes(message));
            }

            json.EndObject();
        }

        json.EndList();
    }

    private static string NamespaceOf(string type) => type switch
    {
        "ValidationException" => Validate,
        ApiErrors.ThrottlingType => "com.amazon.coral.availability#",
        "SerializationException" or "UnknownOperationException" or "AccessDeniedException"
            or "UnrecognizedClientException" or "MissingAuthenticationTokenException"
            or "IncompleteSignatureException" or "InvalidSignatureException" or "ExpiredTokenException"
            or "ServiceUnavailable" => Service,
        _ => Model,
    };

    private static bool IsCapital(string type) => type is "SerializationException" or "AccessDeniedException"
        or "TransactionCanceledException" or "IdempotentParameterMismatchException";
}
