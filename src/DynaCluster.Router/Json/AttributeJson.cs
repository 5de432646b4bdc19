using System.Buffers;
using System.Text.Json;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Messages;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Google.Protobuf.Reflection;

namespace DynaCluster.Router.Json;

/// <summary>Messages with a custom JSON format: attribute values, items and consumed capacity.</summary>
internal static class AttributeJson
{
    private const int InitialBytes = 256;

    /// <summary>The memory for each byte of an invalid value, as a JSON document and as messages.</summary>
    private const int KeptFactor = 32;

    public static bool Reads(MessageDescriptor type) => type == AttributeValue.Descriptor;

    /// <summary>A value that DynamoDB does not take is kept as it was said: where it is used it is refused, in the
    /// words that belong there.</summary>
    /// <exception cref="ApiException">It is no value at all.</exception>
    public static AttributeValue Read(ref RequestJson json)
    {
        Utf8JsonReader again = json.Reader;
        using ItemWriter writer = new(InitialBytes);
        ApiError? error = ItemJsonReader.ReadValue(ref json.Reader, writer);
        long bytes = error is null
            ? MessageSizes.OfItems(writer.Written)
            : KeptFactor * (json.Reader.BytesConsumed - again.BytesConsumed);
        json.Demand(bytes);
        return error is not null
            ? Keep(JsonElement.ParseValue(ref again), error)
            : ItemMessageWriter.Value(new AttributeView(writer.Written));
    }

    private static AttributeValue Keep(JsonElement value, ApiError error)
    {
        JsonProperty[] types = value.ValueKind == JsonValueKind.Object ? [.. value.EnumerateObject()] : [];
        JsonProperty said = types.Length == 1 ? types[0] : default;
        return (types.Length == 1 ? said.Name : "", said.Value.ValueKind) switch
        {
            ("S", JsonValueKind.String) => new AttributeValue { S = said.Value.GetString() },
            ("N", JsonValueKind.String) => new AttributeValue { N = said.Value.GetString() },
            ("BOOL", JsonValueKind.True or JsonValueKind.False)
                => new AttributeValue { Bool = said.Value.GetBoolean() },
            ("NS", JsonValueKind.Array) when said.Value.EnumerateArray().All(IsText) => new AttributeValue
            {
                Ns = new NumberSet { Values = { said.Value.EnumerateArray().Select(static one => one.GetString()) } },
            },
            ("L", JsonValueKind.Array) => new AttributeValue
            {
                L = new AttributeList { Values = { said.Value.EnumerateArray().Select(one => Keep(one, error)) } },
            },
            ("M", JsonValueKind.Object) => new AttributeValue { M = KeepMembers(said.Value, error) },
            _ => throw new ApiException(error),
        };
    }

    private static bool IsText(JsonElement value) => value.ValueKind == JsonValueKind.String;

    private static AttributeMap KeepMembers(JsonElement value, ApiError error)
    {
        AttributeMap members = new();
        foreach (JsonProperty member in value.EnumerateObject())
        {
            members[member.Name] = Keep(member.Value, error);
        }

        return members;
    }

    /// <returns>False: it is another message.</returns>
    public static bool TryWrite(IMessage message, Utf8JsonWriter json)
    {
        switch (message)
        {
            case AttributeMap item:
                using (ItemWriter writer = new(InitialBytes))
                {
                    ItemMessageReader.ReadItem(item, writer); // it was stored, so it is right
                    ArrayBufferWriter<byte> text = new(InitialBytes);
                    ItemJsonWriter.WriteItem(new MapView(writer.Written), text);
                    json.WriteRawValue(text.WrittenSpan, skipInputValidation: true);
                }

                return true;
            case ConsumedCapacity capacity:
                Write(capacity, json);
                return true;
            default:
                return false;
        }
    }

    private static void Write(ConsumedCapacity capacity, Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("TableName", capacity.TableName);
        json.WriteNumber("CapacityUnits", capacity.CapacityUnits);
        if (capacity.HasReadCapacityUnits)
        {
            json.WriteNumber("ReadCapacityUnits", capacity.ReadCapacityUnits);
        }

        if (capacity.HasWriteCapacityUnits)
        {
            json.WriteNumber("WriteCapacityUnits", capacity.WriteCapacityUnits);
        }

        if (capacity.HasTableUnits)
        {
            json.WriteStartObject("Table");
            json.WriteNumber("CapacityUnits", capacity.TableUnits);
            json.WriteEndObject();
        }

        Write("LocalSecondaryIndexes", capacity.LocalSecondaryIndexes, json);
        Write("GlobalSecondaryIndexes", capacity.GlobalSecondaryIndexes, json);
        if (capacity.VectorIndexes.Count > 0)
        {
            json.WriteStartObject("VectorIndexes");
            foreach (VectorIndexCapacity index in capacity.VectorIndexes)
            {
                json.WriteStartObject(index.IndexName);
                json.WriteNumber("VectorWriteRequestBytes", index.VectorWriteRequestBytes);
                json.WriteEndObject();
            }

            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    private static void Write(string name, RepeatedField<IndexCapacity> indexes, Utf8JsonWriter json)
    {
        if (indexes.Count == 0)
        {
            return;
        }

        json.WriteStartObject(name);
        foreach (IndexCapacity index in indexes)
        {
            json.WriteStartObject(index.IndexName);
            json.WriteNumber("CapacityUnits", index.CapacityUnits);
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }
}
