namespace DynaCluster.Model.Errors;

/// <summary>Errors of the DAX protocol.</summary>
public static partial class ApiErrors
{
    public static ApiError DaxGreetingWrong { get; } = Serialization(
        "This port serves the DAX protocol. Connect with a DAX client, or send HTTP requests to the DynamoDB port.");

    public static ApiError DaxMethodUnknown { get; } =
        UnknownOperation("This DAX method is not supported. Send the request to the DynamoDB endpoint.");

    public static ApiError DaxRequestTooLarge { get; } = Validation(
        $"The request is larger than {Limits.RequestBodyBytesMax} bytes. Divide it into smaller requests.");

    public static ApiError DaxTooManyItems { get; } =
        Validation("The request has too many items. Divide it into smaller requests.");

    public static ApiError DaxItemMalformed { get; } = Validation(
        "The provided key element does not match the schema, or an item is malformed. If the table was created again "
        + "with other keys, restart the DAX client.");

    public static ApiError DaxListUnknown { get; } = Validation(
        "The attribute list of this request is unknown. Restart the DAX client if it has used another cluster.");

    public static ApiError DaxListEvicted { get; } = Unavailable(
        "This node no longer has the attribute names of an item that it has returned. Retry the request.");

    public static ApiError DaxListCollides { get; } = Validation(
        "This item's attribute names have the same DAX id as other names. Use the DynamoDB endpoint for it.");

    public static ApiError DaxInClearText { get; } = AccessDenied(
        "DAX connections that require credentials must use TLS or come from the node's own machine. Start the nodes "
        + "with --certs and connect to daxs://.");

    public static ApiError DaxTlsRequired { get; } = AccessDenied(
        "This port does not accept plaintext connections. Connect with TLS (daxs://).");

    public static ApiError DaxMalformed(string reason) => Serialization($"The DAX request is malformed. {reason}");
}
