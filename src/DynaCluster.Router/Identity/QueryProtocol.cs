using System.Globalization;
using System.Security;
using DynaCluster.Model.Errors;

namespace DynaCluster.Router.Identity;

/// <summary>The responses of a service that has form-encoded requests and XML responses.</summary>
internal sealed record QueryProtocol(string Service, string Version)
{
    public static QueryProtocol Sts { get; } = new("sts", "2011-06-15");
    public static QueryProtocol Iam { get; } = new("iam", "2010-05-08");

    private string Namespace => $"xmlns=\"https://{Service}.amazonaws.com/doc/{Version}/\"";

    /// <param name="text">Null leaves the element out.</param>
    public static string Element(string name, string? text) => text is null ? "" : Nested(name, Escape(text));

    public static string Element(string name, DateTimeOffset time)
        => Nested(name, time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture));

    public static string Element(string name, bool value) => Nested(name, value ? "true" : "false");

    public static string Element(string name, int value) => Nested(name, value.ToString(CultureInfo.InvariantCulture));

    public static string Nested(string name, string xml) => $"<{name}>{xml}</{name}>";

    /// <param name="members">The content of each member, as XML.</param>
    public static string Members(string name, IEnumerable<string> members)
        => Nested(name, string.Concat(members.Select(static member => Nested("member", member))));

    /// <summary>Leaves out the control characters that XML cannot represent.</summary>
    public static string Escape(string text) => SecurityElement.Escape(
        string.Concat(text.Where(static c => (!char.IsControl(c) || c is '\t' or '\n' or '\r') && c < '\uFFFE')))
        .Replace("\r", "&#13;", StringComparison.Ordinal);

    /// <param name="result">The elements of the result, as XML.</param>
    public (int Status, string Xml) Respond(string action, string result, string requestId) => (200, $"""
        <{action}Response {Namespace}>
          <{action}Result>
            {result}
          </{action}Result>
          <ResponseMetadata>
            <RequestId>{requestId}</RequestId>
          </ResponseMetadata>
        </{action}Response>

        """);

    public (int Status, string Xml) Respond(ApiError error, string requestId)
    {
        (int status, string code) = error.Type switch
        {
            "MissingAuthenticationTokenException" => (403, "MissingAuthenticationToken"),
            "UnrecognizedClientException" => (403, "InvalidClientTokenId"),
            "InvalidSignatureException" => (403, "SignatureDoesNotMatch"),
            "IncompleteSignatureException" => (400, "IncompleteSignature"),
            ApiErrors.AccessDeniedType => (403, "AccessDenied"),
            _ when error == ApiErrors.SessionExpired => (403, "ExpiredToken"),
            _ => (error.Status, error.Type),
        };
        return (status, $"""
            <ErrorResponse {Namespace}>
              <Error>
                <Type>{(status >= 500 ? "Receiver" : "Sender")}</Type>
                <Code>{code}</Code>
                <Message>{Escape(error.Message)}</Message>
              </Error>
              <RequestId>{requestId}</RequestId>
            </ErrorResponse>

            """);
    }
}
