using System.Globalization;
using System.Text.Json;

namespace DynaCluster.Telemetry.Audit;

/// <summary>An event with its time, which can write itself with CloudTrail's field names.</summary>
internal sealed class AuditLine(AuditEvent entry, DateTimeOffset time)
{
    private const int TextLengthMax = 2048;

    /// <summary>How many denials the line stands for.</summary>
    public int Count { get; set; } = 1;

    public DateTimeOffset Time => time;

    public void WriteTo(Utf8JsonWriter json, AuditSettings settings, Guid id)
    {
        json.WriteStartObject();
        json.WriteString("eventVersion", "1.09");
        WriteIdentity(json, settings.Account);
        json.WriteString(
            "eventTime", time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture));
        json.WriteString(
            "eventSource", entry.Service == "dynacluster" ? entry.Service : entry.Service + ".amazonaws.com");
        json.WriteString("eventName", entry.Name);
        json.WriteString("awsRegion", settings.Region);
        Write(json, "sourceIPAddress", entry.SourceAddress);
        Write(json, "userAgent", entry.UserAgent);
        Write(json, "errorCode", entry.ErrorCode);
        Write(json, "errorMessage", entry.ErrorMessage);
        json.WritePropertyName("requestParameters");
        json.WriteRawValue(entry.Parameters ?? "null");
        if (entry.IssuedKeyId is { } issued)
        {
            json.WriteStartObject("responseElements");
            json.WriteStartObject("credentials");
            json.WriteString("accessKeyId", issued);
            json.WriteEndObject();
            json.WriteEndObject();
        }

        Write(json, "requestID", entry.RequestId);
        json.WriteString("eventID", id);
        json.WriteBoolean("readOnly", entry.IsReadOnly);
        WriteResources(json, settings.Account);
        json.WriteString("eventType", entry.IsOfCatalog ? "AwsServiceEvent" : "AwsApiCall");
        json.WriteBoolean("managementEvent", entry.Category != AuditCategory.Data);
        json.WriteString("recipientAccountId", settings.Account);
        Write(json, "vpcEndpointId", entry.Network);
        json.WriteString("eventCategory", entry.Category == AuditCategory.Data ? "Data" : "Management");
        json.WriteStartObject("additionalEventData");
        json.WriteNumber("node", settings.Node);
        json.WriteNumber("count", Count);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    /// <summary>Callers choose some of these texts, so their length is limited.</summary>
    private static void Write(Utf8JsonWriter json, string name, string? text)
    {
        if (!string.IsNullOrEmpty(text))
        {
            json.WriteString(name, text.AsSpan(0, Math.Min(text.Length, TextLengthMax)));
        }
    }

    private static string? TypeOf(string arn) => arn.Split(':', 6) switch
    {
        [_, _, "dynamodb", _, _, var path] => path.Split('/').ElementAtOrDefault(2) switch
        {
            "stream" => "AWS::DynamoDB::Stream",
            null or "index" => "AWS::DynamoDB::Table",
            _ => null,
        },
        [_, _, "iam", _, _, var path] => path.Split('/')[0] switch
        {
            "user" => "AWS::IAM::User",
            "group" => "AWS::IAM::Group",
            "role" => "AWS::IAM::Role",
            "policy" => "AWS::IAM::ManagedPolicy",
            "oidc-provider" => "AWS::IAM::OIDCProvider",
            _ => null,
        },
        _ => null,
    };

    private void WriteIdentity(Utf8JsonWriter json, string account)
    {
        AuditIdentity identity = entry.Identity;
        json.WriteStartObject("userIdentity");
        json.WriteString("type", identity.Type);
        Write(json, "principalId", identity.PrincipalId);
        Write(json, "arn", identity.Arn);
        Write(json, "accountId", identity.Arn is null ? null : account);
        Write(json, "accessKeyId", identity.AccessKeyId);
        Write(json, "userName", identity.UserName);
        Write(json, "invokedBy", identity.InvokedBy);
        Write(json, "identityProvider", identity.IssuerArn is null ? identity.WebIdentity?.Provider : null);
        if (identity.IssuerArn is { } issuer)
        {
            json.WriteStartObject("sessionContext");
            json.WriteStartObject("sessionIssuer");
            json.WriteString("type", "Role");
            json.WriteString("arn", issuer);
            json.WriteEndObject();
            if (identity.WebIdentity is var (provider, subject))
            {
                json.WriteStartObject("webIdFederationData");
                json.WriteString("federatedProvider", provider);
                json.WriteStartObject("attributes");
                json.WriteString($"{provider}:sub", subject);
                json.WriteEndObject();
                json.WriteEndObject();
            }

            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    private void WriteResources(Utf8JsonWriter json, string account)
    {
        json.WriteStartArray("resources");
        foreach (string arn in entry.Resources)
        {
            json.WriteStartObject();
            json.WriteString("accountId", account);
            Write(json, "type", TypeOf(arn));
            Write(json, "ARN", arn);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
