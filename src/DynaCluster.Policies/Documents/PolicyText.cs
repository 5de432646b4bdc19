using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace DynaCluster.Policies.Documents;

/// <summary>Writes a policy in the normal form in which DynamoDB returns resource policies.</summary>
public static class PolicyText
{
    /// <param name="text">A valid policy.</param>
    /// <param name="nameOf">The text for a principal; by default its ARN.</param>
    public static string Normalize(string text, Func<PrincipalName, string>? nameOf = null)
    {
        PolicyNode root = PolicyNode.Parse(text);
        ArrayBufferWriter<byte> buffer = new();
        using Utf8JsonWriter json = new(buffer, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        json.WriteStartObject();
        json.WriteString("Version", root["Version"]?.Text ?? PolicyParser.DefaultVersion);
        Write(json, root["Id"]);
        json.WriteStartArray("Statement");
        foreach (PolicyNode statement in root["Statement"]!.AsList()) // a valid policy has it
        {
            json.WriteStartObject();
            Write(json, statement["Sid"]);
            Write(json, statement["Effect"]);
            if (statement["Principal"]?["AWS"] is { } principals)
            {
                json.WriteStartObject("Principal");
                Write(json, principals, one => PrincipalName.Parse(one) is { } name
                    ? nameOf?.Invoke(name) ?? name.Arn
                    : one);
                json.WriteEndObject();
            }
            else
            {
                Write(json, statement["Principal"]);
            }

            Write(json, statement["Action"] ?? statement["NotAction"]);
            Write(json, statement["Resource"] ?? statement["NotResource"]);
            if (statement["Condition"] is { } conditions)
            {
                json.WritePropertyName("Condition");
                conditions.WriteTo(json);
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
        json.Flush();
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    /// <summary>Writes a member that is a string or a list of strings. A list of one becomes a string.</summary>
    private static void Write(Utf8JsonWriter json, PolicyNode? member, Func<string, string>? map = null)
    {
        if (member is not { Name: { } name })
        {
            return;
        }

        string[] values = [.. member.AsList().Select(one => map?.Invoke(one.Text) ?? one.Text)];
        if (values is [var only])
        {
            json.WriteString(name, only);
            return;
        }

        json.WriteStartArray(name);
        Array.ForEach(values, value => json.WriteStringValue(value));
        json.WriteEndArray();
    }
}
