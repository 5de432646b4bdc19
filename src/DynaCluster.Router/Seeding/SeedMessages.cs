using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using DynaCluster.Files;
using DynaCluster.Model.Errors;
using DynaCluster.Router.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace DynaCluster.Router.Seeding;

/// <summary>Reads parts of a seed file as API messages. Unlike the API, it rejects unknown members, and like
/// CloudFormation, it accepts numbers and Booleans as strings.</summary>
internal static class SeedMessages
{
    /// <param name="others">Further members, which the caller reads.</param>
    public static T Read<T>(SeedNode node, params string[] others)
        where T : IMessage, new()
    {
        T message = new();
        RequestBody body = new(Encoding.UTF8.GetBytes(Convert(node, message.Descriptor, others).ToJsonString()));
        try
        {
            return MessageJson.Read(body, message) is { } unsupported
                ? throw node.At.Error(ApiErrors.MemberNotSupported(unsupported).Message)
                : message;
        }
        catch (ApiException e)
        {
            throw node.At.Error(e.Error.Message);
        }
    }

    private static JsonObject Convert(SeedNode node, MessageDescriptor type, params string[] others)
    {
        JsonObject json = [];
        MappedMember[] members = MappedMember.AllOf(type);
        string[] names = [.. members.Select(static member => member.Name), .. others];
        foreach ((string name, SeedNode value) in node.AsObject()
            .Where(one => !one.Value.IsNull && !others.Contains(one.Key)))
        {
            FieldDescriptor field = Array.IndexOf(names, name) is >= 0 and var at
                ? members[at].Field
                : throw value.At.Error(
                    $"The member {InputException.Shown(name)} is unknown. Use one of: {string.Join(", ", names)}.");
            json[name] = field.IsRepeated
                ? new JsonArray([.. value.AsList().Select(element => Convert(element, field))])
                : Convert(value, field);
        }

        return json;
    }

    private static JsonNode Convert(SeedNode value, FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Message => Convert(value, field.MessageType),
        FieldType.String => JsonValue.Create(value.AsText()),
        FieldType.Bool => bool.TryParse(value.Scalar, out bool flag)
            ? JsonValue.Create(flag)
            : throw value.At.Error("The value must be true or false."),
        _ => long.TryParse(value.Scalar, CultureInfo.InvariantCulture, out long number)
            ? JsonValue.Create(number)
            : throw value.At.Error("The value must be a whole number."),
    };
}
