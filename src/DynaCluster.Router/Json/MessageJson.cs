using System.Collections;
using System.Text;
using System.Text.Json;
using DynaCluster.Model;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Messages;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace DynaCluster.Router.Json;

/// <summary>
/// Maps the messages of items.proto and shapes.proto to and from DynamoDB's JSON. A member is named after its field
/// (table_name becomes TableName) unless json_name overrides it.
/// <list type="bullet">
/// <item>A field X_ms is the timestamp X, which JSON has as a number of seconds.</item>
/// <item>Reading sets X_is_empty if the list X is present and empty, and X_json to the text of X.</item>
/// <item>Writing omits an absent field. If a field is not optional, it also omits an empty string and the time 0. An
/// empty list is written only at the top level, unless it has the field X_is_empty, which then decides. A field of
/// bytes contains JSON.</item>
/// </list>
/// </summary>
public static class MessageJson
{
    /// <summary>Reads a whole body. Like DynamoDB, it ignores unknown members.</summary>
    /// <returns>The first member that requests something that this version does not support; null if none does.
    /// </returns>
    public static string? Read(RequestBody body, IMessage message)
    {
        string? unsupported = null;
        RequestJson json = new(body);
        json.BeginObject();
        ReadMembers(ref json, message, ref unsupported);
        json.End();
        return unsupported;
    }

    public static void Write(IMessage message, Utf8JsonWriter json) => WriteMembers(message, json, isTopLevel: true);

    private static void ReadMembers(ref RequestJson json, IMessage message, ref string? unsupported)
    {
        MappedMember[] members = MappedMember.AllOf(message.Descriptor);
        while (json.NextMember())
        {
            string name = Encoding.UTF8.GetString(json.Name);
            if (Array.Find(members, one => one.Name == name) is not { } member)
            {
                UnsupportedMembers.Read(ref json, message, ref unsupported);
            }
            else if (member.Field.IsMap) // of strings or attribute values
            {
                IDictionary map = (IDictionary)member.Field.Accessor.GetValue(message);
                bool hasValues = map is IDictionary<string, AttributeValue>;
                json.BeginMap(hasValues ? "com.amazonaws.dynamodb.v20120810.AttributeValue" : "java.lang.String");
                while (json.NextMember())
                {
                    map[Encoding.UTF8.GetString(json.Name)] =
                        hasValues ? AttributeJson.Read(ref json) : (object)json.ReadString();
                }
            }
            else if (member.Field.IsRepeated)
            {
                IList list = (IList)member.Field.Accessor.GetValue(message);
                list.Clear(); // if a member is repeated, the last one is used
                bool hasParts = member.Name is "Statements" or "TransactStatements";
                for (json.BeginList(); hasParts ? json.NextPart(list.Count) : json.NextElement();)
                {
                    list.Add(ReadValue(ref json, member, ref unsupported));
                }

                member.EmptyFlag?.Accessor.SetValue(message, list.Count == 0);
            }
            else
            {
                int start = json.Position;
                member.Field.Accessor.SetValue(message, ReadValue(ref json, member, ref unsupported));
                member.RawJson?.Accessor.SetValue(message, ByteString.CopyFrom(json.Since(start).Span));
            }
        }
    }

    private static object ReadValue(ref RequestJson json, MappedMember member, ref string? unsupported)
    {
        FieldDescriptor field = member.Field;
        switch (field.FieldType)
        {
            case FieldType.String:
                return json.ReadString();
            case FieldType.Bool:
                return json.ReadBoolean();
            case FieldType.Int32:
                return json.ReadInteger();
            case FieldType.Double:
                return json.ReadDouble();
            case FieldType.Int64:
                return member.IsTime ? json.ReadTimeMs() : json.ReadLong();
            case FieldType.Message when AttributeJson.Reads(field.MessageType):
                return AttributeJson.Read(ref json);
            case FieldType.Message:
                IMessage structure = field.MessageType.Parser.ParseFrom(ByteString.Empty);
                if (field.IsRepeated)
                {
                    json.Demand(MessageSizes.ElementBytes);
                    json.BeginElement(member.Shape);
                }
                else
                {
                    json.BeginStructure(member.Shape);
                }

                ReadMembers(ref json, structure, ref unsupported);
                return structure;
            default:
                throw new InvariantBrokenException($"{field.FullName} has a type that JSON is mapped onto");
        }
    }

    private static void WriteMembers(IMessage message, Utf8JsonWriter json, bool isTopLevel)
    {
        json.WriteStartObject();
        foreach (MappedMember member in MappedMember.AllOf(message.Descriptor))
        {
            FieldDescriptor field = member.Field;
            object value = field.Accessor.GetValue(message);
            bool isPresent = field.HasPresence ? field.Accessor.HasValue(message) : value switch
            {
                IList list => list.Count > 0
                    || ((bool?)member.EmptyFlag?.Accessor.GetValue(message) ?? (isTopLevel && !IsOfCapacity(field))),
                IDictionary map => map.Count > 0 || isTopLevel,
                string text => text.Length > 0,
                _ => !member.IsTime || value is not 0L,
            };
            if (isPresent)
            {
                json.WritePropertyName(member.Name);
                WriteValue(member.IsTime ? (long)value / 1000m : value, json);
            }
        }

        json.WriteEndObject();
    }

    /// <summary>Consumed capacity is reported only on request.</summary>
    private static bool IsOfCapacity(FieldDescriptor field)
        => field.FieldType == FieldType.Message && field.MessageType == ConsumedCapacity.Descriptor;

    private static void WriteValue(object value, Utf8JsonWriter json)
    {
        switch (value)
        {
            case string text:
                json.WriteStringValue(text);
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            case int number:
                json.WriteNumberValue(number);
                break;
            case long number:
                json.WriteNumberValue(number);
                break;
            case double number:
                json.WriteNumberValue(number);
                break;
            case IDictionary<string, AttributeValue> values:
                AttributeJson.TryWrite(new AttributeMap { Values = { values } }, json);
                break;
            case IDictionary map:
                json.WriteStartObject();
                foreach (DictionaryEntry entry in map)
                {
                    json.WritePropertyName((string)entry.Key);
                    WriteValue(entry.Value!, json); // a map of a message has no null
                }

                json.WriteEndObject();
                break;
            case decimal seconds:
                json.WriteNumberValue(seconds);
                break;
            case ByteString raw:
                json.WriteRawValue(raw.Span, skipInputValidation: true);
                break;
            case IMessage structure when AttributeJson.TryWrite(structure, json):
                break;
            case IMessage structure:
                WriteMembers(structure, json, isTopLevel: false);
                break;
            case IList list:
                json.WriteStartArray();
                foreach (object element in list)
                {
                    WriteValue(element, json);
                }

                json.WriteEndArray();
                break;
            default:
                throw new InvariantBrokenException($"{value.GetType().Name} is a type that is mapped onto JSON");
        }
    }
}
