using System.Buffers.Text;
using System.CommandLine;
using System.Text.Json;
using DynaCluster.Protocol.Api;
using Google.Protobuf;

namespace DynaCluster.Cli.Commands;

/// <summary>Parses the attribute values that arguments and options contain.</summary>
internal static class ValueText
{
    /// <summary>A value of an attribute whose type the table defines. Any other attribute is a string.</summary>
    public static AttributeValue OfKey(TableDescription table, string name, string text)
        => table.AttributeDefinitions.FirstOrDefault(one => one.AttributeName == name)?.AttributeType switch
        {
            "N" => new AttributeValue { N = text },
            "B" when Base64.IsValid(text) => new() { B = ByteString.FromBase64(text) },
            "B" => throw new CliException($"{name} is a binary attribute. Give its value in Base64."),
            _ => new AttributeValue { S = text },
        };

    /// <summary>Runs one of the methods below, and reports invalid JSON as an error of the option.</summary>
    public static void Read(Option option, Action parse)
    {
        try
        {
            parse();
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            throw new CliException($"{option.Name} is not valid. {option.Description}", e);
        }
    }

    /// <summary>Adds the members of an object whose values are strings.</summary>
    public static void AddStrings(IDictionary<string, string> map, string json) => Add(map, Parse(json), StringOf);

    /// <summary>Adds the members of an object whose values are DynamoDB JSON.</summary>
    public static void AddTyped(IDictionary<string, AttributeValue> map, string json) => Add(map, Parse(json), ValueOf);

    private static JsonElement Parse(string text) => JsonElement.Parse(text, new() { MaxDepth = 128 });

    private static string StringOf(JsonElement text) => text.GetString() ?? throw new FormatException();

    private static ByteString BytesOf(JsonElement text) => ByteString.CopyFrom(text.GetBytesFromBase64());

    private static void Add<T>(IDictionary<string, T> map, JsonElement members, Func<JsonElement, T> convert)
    {
        foreach (JsonProperty member in members.EnumerateObject())
        {
            map[member.Name] = convert(member.Value);
        }
    }

    private static AttributeValue ValueOf(JsonElement typed)
    {
        JsonProperty only = typed.EnumerateObject().Single();
        JsonElement value = only.Value;
        AttributeMap map = new();
        if (only.Name == "M")
        {
            Add(map.Values, value, ValueOf);
        }

        return only.Name switch
        {
            "S" => new() { S = StringOf(value) },
            "N" => new() { N = StringOf(value) },
            "B" => new() { B = BytesOf(value) },
            "BOOL" => new() { Bool = value.GetBoolean() },
            "NULL" => new() { Null = value.GetBoolean() },
            "SS" => new() { Ss = new() { Values = { value.EnumerateArray().Select(StringOf) } } },
            "NS" => new() { Ns = new() { Values = { value.EnumerateArray().Select(StringOf) } } },
            "BS" => new() { Bs = new() { Values = { value.EnumerateArray().Select(BytesOf) } } },
            "L" => new() { L = new() { Values = { value.EnumerateArray().Select(ValueOf) } } },
            "M" => new() { M = map },
            _ => throw new FormatException(),
        };
    }
}
