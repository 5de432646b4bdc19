using System.Globalization;
using System.Text;
using System.Text.Json;
using DynaCluster.Model;
using DynaCluster.Model.Errors;

namespace DynaCluster.Router.Json;

/// <summary>
/// A forward-only, single-pass reader of a request's JSON. <see cref="NextMember"/> moves to the value of an object's
/// next member; the caller then reads it with one of the methods below, calls <see cref="Skip"/>, or rejects it. A
/// wrong JSON type throws ApiException with DynamoDB's SerializationException; malformed JSON throws JsonException,
/// which the endpoint converts to the same. A null member is treated as absent.
/// <code>
/// var json = new RequestJson(body);
/// json.BeginObject();
/// while (json.NextMember())
/// {
///     if (json.Is("TableName"u8)) { name = json.ReadString(); }
///     else if (json.Is("Expected"u8)) { json.RefuseUnlessEmpty(ref refused); }
///     else { json.Skip(); }
/// }
/// json.End();
/// </code>
/// </summary>
public ref partial struct RequestJson
{
    /// <summary>Attribute values nest to 32 levels of two JSON levels each; deeper ones get their own error
    /// first.</summary>
    private const int DepthMax = 512;

    /// <summary>What the operations make of one member or element, at most. It is charged in steps.</summary>
    private const int ElementBytes = 256;
    private const int ElementsPerCharge = 512;

#pragma warning disable CA1051 // a mutable struct that readers of attribute values take by reference
    /// <summary>The reader itself, for readers of attribute values: on entry it stands on the value's first token, on
    /// return on its last.</summary>
    public Utf8JsonReader Reader;
#pragma warning restore CA1051

    private readonly ReadOnlyMemory<byte> _body;
    private readonly RequestBody _request;
    private ReadOnlySpan<byte> _name;
    private int _elements;

    public RequestJson(RequestBody body)
    {
        (_request, _body) = (body, body.Memory);
        Reader = new Utf8JsonReader(_body.Span, new JsonReaderOptions { MaxDepth = DepthMax });
        Reader.Read();
    }

    /// <summary>Name of the member whose value the reader stands on, UTF-8, without escapes.</summary>
    public readonly ReadOnlySpan<byte> Name => _name;

    public readonly bool Is(ReadOnlySpan<byte> name) => _name.SequenceEqual(name);

    /// <summary>Where the value that the reader stands on begins in the body.</summary>
    public readonly int Position => checked((int)Reader.TokenStartIndex);

    /// <summary>
    /// The body from a position to the end of the value that was just read: JSON as the caller wrote it.
    /// </summary>
    public readonly ReadOnlyMemory<byte> Since(int position)
        => _body[position..checked((int)Reader.BytesConsumed)];

    /// <summary>The value must be an object; its members follow.</summary>
    public readonly void BeginObject()
    {
        if (Reader.TokenType != JsonTokenType.StartObject)
        {
            throw new ApiException(Reader.TokenType == JsonTokenType.StartArray
                ? ApiErrors.ListNotExpected
                : ApiErrors.UnexpectedFieldType);
        }
    }

    /// <summary>The value of a member must be an object; its members follow.</summary>
    /// <param name="shape">Its name in the service model.</param>
    public readonly void BeginStructure(string shape) => BeginStructure(shape, ApiErrors.UnexpectedFieldType);

    /// <summary>The element of a list must be an object; its members follow.</summary>
    /// <inheritdoc cref="BeginStructure(string)"/>
    public readonly void BeginElement(string shape) => BeginStructure(shape, ApiErrors.UnexpectedValueType);

    /// <summary>The value must be an object whose members are the map's entries; they follow.</summary>
    /// <param name="valueType">Full Java name of the values, as the service's error shows it.</param>
    public readonly void BeginMap(string valueType)
    {
        if (Reader.TokenType != JsonTokenType.StartObject)
        {
            throw new ApiException(Reader.TokenType == JsonTokenType.StartArray
                ? ApiErrors.UnrecognizedCollection($"java.util.Map<java.lang.String, {valueType}>")
                : ApiErrors.UnexpectedFieldType);
        }
    }

    /// <summary>The value must be a list; its elements follow.</summary>
    public readonly void BeginList()
    {
        if (Reader.TokenType == JsonTokenType.StartArray)
        {
            return;
        }

        throw new ApiException(Reader.TokenType == JsonTokenType.StartObject
            ? ApiErrors.StructureNotExpected
            : ApiErrors.UnexpectedFieldType);
    }

    /// <summary>Goes to the next member's value; false at the end of the object.</summary>
    /// <param name="skipsNull">False also stops at a member that is null.</param>
    public bool NextMember(bool skipsNull = true)
    {
        do
        {
            Reader.Read();
            if (Reader.TokenType == JsonTokenType.EndObject)
            {
                return false;
            }

            CountElement();
            _name = Reader.ValueIsEscaped ? Unescaped().Span : Reader.ValueSpan;
            Reader.Read();
        }
        while (Reader.TokenType == JsonTokenType.Null && skipsNull);

        return true;
    }

    /// <summary>Goes to the next element; false at the end of the list.</summary>
    public bool NextElement()
    {
        Reader.Read();
        CountElement();
        return Reader.TokenType != JsonTokenType.EndArray;
    }

    /// <summary>Goes to the next part of a batch or a transaction, which is a member or an element. Parts beyond
    /// <see cref="Limits.RequestPartsMax"/> are skipped, because the request is too long anyway.</summary>
    /// <param name="count">The parts that the caller has read.</param>
    public bool NextPart(int count, bool isMember = false)
    {
        if (count < Limits.RequestPartsMax)
        {
            return isMember ? NextMember() : NextElement();
        }

        while (Reader.Read() && Reader.TokenType is not (JsonTokenType.EndArray or JsonTokenType.EndObject))
        {
            Reader.Skip();
        }

        return false;
    }

    /// <inheritdoc cref="RequestBody.Demand"/>
    public readonly void Demand(long bytes) => _request.Demand(bytes);

    /// <summary>Reads what stands behind the value: nothing but white space may.</summary>
    public void End() => Reader.Read();

    /// <summary>Takes the value, whatever it is: DynamoDB ignores members that it does not know.</summary>
    public void Skip() => Reader.Skip();

    public string ReadString()
    {
        Expect(JsonTokenType.String, "String");
        try
        {
            return Reader.GetString()!; // a String token has a string
        }
        catch (InvalidOperationException)
        {
            throw new ApiException(ApiErrors.MalformedJson); // half of a surrogate pair
        }
    }

    /// <summary>The string's bytes, in place where it has no escapes: valid as long as the body.</summary>
    public readonly ReadOnlyMemory<byte> ReadUtf8()
    {
        Expect(JsonTokenType.String, "String");
        return Reader.ValueIsEscaped
            ? Unescaped()
            : _body.Slice(checked((int)Reader.TokenStartIndex) + 1, Reader.ValueSpan.Length);
    }

    /// <summary>The service takes some words for true and false too.</summary>
    public readonly bool ReadBoolean() => Reader.TokenType switch
    {
        JsonTokenType.True => true,
        JsonTokenType.False => false,
        JsonTokenType.String => BooleanWord(Reader.ValueSpan)
            ?? throw new ApiException(ApiErrors.UnexpectedParserToken),
        _ => throw WrongType("Boolean"),
    };

    /// <summary>A whole number; fractions are cut, what is too large is clamped.</summary>
    public readonly int ReadInteger() => (int)Math.Clamp(ReadWhole("Integer"), int.MinValue, int.MaxValue);

    /// <inheritdoc cref="ReadInteger"/>
    public readonly long ReadLong() => ReadWhole("Long");

    public readonly double ReadDouble()
    {
        Expect(JsonTokenType.Number, "Double");
        return Reader.TryGetDouble(out double number) && double.IsFinite(number) ? number : throw WrongType("Double");
    }

    /// <summary>Reads a timestamp, a number of seconds, as whole Unix milliseconds. It is rounded to microseconds
    /// first, because clients compute it in floating point.</summary>
    public readonly long ReadTimeMs()
    {
        Expect(JsonTokenType.Number, "Date");
        double seconds = double.Parse(Reader.ValueSpan, NumberStyles.Float, CultureInfo.InvariantCulture);
        return Saturated(Math.Round(seconds * 1_000_000)) / 1000;
    }

    /// <summary>
    /// Takes a value that this version does not serve. Empty and default values (null, false, "", [], {} and objects of
    /// nothing else) pass; anything else is remembered in <paramref name="refused"/>, unless an earlier member is.
    /// </summary>
    public void RefuseUnlessEmpty(ref string? refused)
    {
        ReadOnlySpan<byte> name = _name;
        if (!TakeEmpty())
        {
            refused ??= Encoding.UTF8.GetString(name);
        }
    }

    /// <summary>The error of a value of another JSON type than the model's.</summary>
    /// <param name="target">The type of the service model: String, Integer, Long, Boolean …</param>
    public readonly ApiException WrongType(string target) => ItemJsonReader.WrongType(in Reader, target);
}
