using System.Text;
using System.Text.Json;

namespace DynaCluster.Policies.Documents;

/// <summary>A JSON value of a policy document, which knows its position for error messages.</summary>
internal sealed class PolicyNode
{
    private const int DepthMax = 8;

    private readonly byte[] _source;
    private readonly PolicyNode? _parent;
    private readonly int _offset;

    private PolicyNode(byte[] source, PolicyNode? parent, string? name, int offset)
        => (_source, _parent, Name, _offset) = (source, parent, name, offset);

    /// <summary>The member's name; null for the root and for an element of a list.</summary>
    public string? Name { get; }

    public JsonTokenType Kind { get; private set; }

    /// <summary>A string's value, or the text of a number or a boolean.</summary>
    public string Text { get; private set; } = "";

    public List<PolicyNode> Children { get; } = [];

    public string Position => PositionOf(_source, _offset) + (_parent is null ? "" : $", at {Path}");

    private string Path => _parent is null ? ""
        : Name is null ? $"{_parent.Path}[{_parent.Children.IndexOf(this)}]"
        : $"{_parent.Path}.{Name}".TrimStart('.');

    public PolicyNode? this[string name] => Children.Find(child => child.Name == name);

    /// <exception cref="PolicyException">The text is not one JSON value, or an object repeats a member.</exception>
    public static PolicyNode Parse(string text)
    {
        byte[] source = Encoding.UTF8.GetBytes(text.TrimStart('\uFEFF'));
        Utf8JsonReader json = new(source, new JsonReaderOptions { MaxDepth = DepthMax });
        try
        {
            json.Read();
            PolicyNode root = new(source, null, null, (int)json.TokenStartIndex);
            root.Read(ref json);
            json.Read(); // fails if anything follows
            return root;
        }
        catch (JsonException e)
        {
            throw new PolicyException(
                PolicyException.InvalidJson, $"line {e.LineNumber + 1}, column {e.BytePositionInLine + 1}");
        }
        catch (InvalidOperationException) // half of a surrogate pair
        {
            throw new PolicyException(PolicyException.InvalidJson, PositionOf(source, (int)json.TokenStartIndex));
        }
    }

    public PolicyException Fault(string reason) => new(reason, Position);

    /// <summary>Requires an object that has no other members than the listed ones.</summary>
    public PolicyNode AsObject(params string[] known)
    {
        if (Kind != JsonTokenType.StartObject)
        {
            throw Fault("An object is expected");
        }

        return known.Length > 0 && Children.Find(child => !known.Contains(child.Name)) is { } unknown
            ? throw unknown.Fault($"Unknown field {unknown.Name}. The fields here are {string.Join(", ", known)}")
            : this;
    }

    public string AsString() => Kind == JsonTokenType.String ? Text : throw Fault("A string is expected");

    /// <summary>The elements of a list, which must not be empty, or else the value itself.</summary>
    public IReadOnlyList<PolicyNode> AsList() => Kind != JsonTokenType.StartArray ? [this]
        : Children.Count > 0 ? Children
        : throw Fault("The list is empty");

    public void WriteTo(Utf8JsonWriter json)
    {
        switch (Kind)
        {
            case JsonTokenType.StartObject:
                json.WriteStartObject();
                foreach (PolicyNode member in Children)
                {
                    json.WritePropertyName(member.Name!); // members have names
                    member.WriteTo(json);
                }

                json.WriteEndObject();
                break;
            case JsonTokenType.StartArray:
                json.WriteStartArray();
                Children.ForEach(element => element.WriteTo(json));
                json.WriteEndArray();
                break;
            default:
                json.WriteStringValue(Text); // IAM also shows numbers and booleans as strings
                break;
        }
    }

    private static string PositionOf(ReadOnlySpan<byte> source, int offset)
    {
        ReadOnlySpan<byte> before = source[..offset];
        int column = Encoding.UTF8.GetCharCount(before[(before.LastIndexOf((byte)'\n') + 1)..]);
        return $"line {before.Count((byte)'\n') + 1}, column {column + 1}";
    }

    private void Read(ref Utf8JsonReader json)
    {
        Kind = json.TokenType;
        if (Kind is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
        {
            Text = Kind == JsonTokenType.String ? json.GetString()! : Encoding.UTF8.GetString(json.ValueSpan);
            return;
        }

        HashSet<string> names = [];
        while (json.Read() && json.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
        {
            string? name = json.TokenType == JsonTokenType.PropertyName ? json.GetString() : null;
            PolicyNode child = new(_source, this, name, (int)json.TokenStartIndex);
            Children.Add(child);
            if (name is not null && !(names.Add(name) && json.Read()))
            {
                throw child.Fault($"The field {name} appears twice");
            }

            child.Read(ref json);
        }
    }
}
