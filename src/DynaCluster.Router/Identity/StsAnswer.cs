using System.Security;
using DynaCluster.Model.Errors;

namespace DynaCluster.Router.Identity;

/// <summary>Responses of the Security Token Service, which uses form-encoded requests and XML responses.</summary>
internal static class StsAnswer
{
    public const string Version = "2011-06-15";

    private const string Namespace = $"xmlns=\"https://sts.amazonaws.com/doc/{Version}/\"";

    /// <param name="result">The elements of the result, as XML.</param>
    public static (int Status, string Xml) Of(string action, string result, string requestId) => (200, $"""
        <{action}Response {Namespace}>
          <{action}Result>
            {result}
          </{action}Result>
          <ResponseMetadata>
            <RequestId>{requestId}</RequestId>
          </ResponseMetadata>
        </{action}Response>

        """);

    public static string Element(string name, string text) => $"<{name}>{Text(text)}</{name}>";

    public static (int Status, string Xml) Of(ApiError error, string requestId)
    {
        (int status, string code) = error.Type switch
        {
            "MissingAuthenticationTokenException" => (403, "MissingAuthenticationToken"),
            "UnrecognizedClientException" => (403, "InvalidClientTokenId"),
            "InvalidSignatureException" => (403, "SignatureDoesNotMatch"),
            "IncompleteSignatureException" => (400, "IncompleteSignature"),
            "ExpiredTokenException" => (403, "ExpiredToken"),
            ApiErrors.AccessDeniedType => (403, "AccessDenied"),
            _ => (error.Status, error.Type),
        };
        return (status, $"""
            <ErrorResponse {Namespace}>
              <Error>
                <Type>{(status >= 500 ? "Receiver" : "Sender")}</Type>
                <Code>{code}</Code>
                <Message>{Text(error.Message)}</Message>
              </Error>
              <RequestId>{requestId}</RequestId>
            </ErrorResponse>

            """);
    }

    /// <summary>XML has no way to say control characters.</summary>
    private static string Text(string text)
        => SecurityElement.Escape(string.Concat(text.Where(static c => !char.IsControl(c) && c < '\uFFFE')));
}
