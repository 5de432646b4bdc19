using System.Text.Json.Nodes;
using DynaCluster.Files;

namespace DynaCluster.Router.Seeding;

/// <summary>A position in a seed file. Lines and columns start at 1.</summary>
internal readonly record struct SeedPosition(string File, long Line, long Column)
{
    public SeedException Error(string cause) => new($"{this}: {cause}");

    public override string ToString() => $"{File}:{Line}:{Column}";
}

/// <summary>A value in a JSON or YAML file: an object, a list, a scalar or null.</summary>
internal sealed record SeedNode(SeedPosition At)
{
    public OrderedDictionary<string, SeedNode>? Members { get; init; }

    public List<SeedNode>? Elements { get; init; }

    public string? Scalar { get; init; }

    /// <summary>The scalar in JSON's spelling, if it is a number or a Boolean; otherwise null.</summary>
    public string? Literal { get; init; }

    /// <summary>The scalar is Base64.</summary>
    public bool IsBinary { get; init; }

    /// <summary>Why the value could not be resolved. That is an error only if a table needs the value.</summary>
    public SeedException? Failure { get; init; }

    public bool IsNull => Members is null && Elements is null && Scalar is null && Failure is null;

    /// <summary>Null if the member is missing or null.</summary>
    public SeedNode? this[string name] => AsObject().GetValueOrDefault(name) is { IsNull: false } found ? found : null;

    public OrderedDictionary<string, SeedNode> AsObject()
        => Members ?? throw Failure ?? At.Error("An object is expected here.");

    public List<SeedNode> AsList() => Elements ?? throw Failure ?? At.Error("A list is expected here.");

    public string AsText() => Scalar ?? throw Failure ?? At.Error("A string or a number is expected here.");

    public SeedNode Required(string name) => this[name] ?? throw At.Error($"This object needs the member {name}.");

    /// <param name="isTyped">The value is DynamoDB JSON, whose numbers and binary values are strings.</param>
    public JsonNode? ToJson(bool isTyped) => this switch
    {
        { Members: { } members } => new JsonObject(members.Select(one
            => KeyValuePair.Create(one.Key, one.Value.ToJson(isTyped || one.Key is "$B" or "$BS")))),
        { Elements: { } elements } => new JsonArray([.. elements.Select(one => one.ToJson(isTyped))]),
        { Literal: "true" or "false" } => JsonNode.Parse(Literal),
        { Literal: { } number } when !isTyped => JsonNode.Parse(number),
        { IsBinary: true } when !isTyped => new JsonObject { ["$B"] = Scalar },
        _ => JsonValue.Create(Scalar),
    };

    /// <summary>Creates a value whose errors are reported at this position.</summary>
    public SeedNode NewText(string text) => new(At) { Scalar = text };

    public SeedNode NewList(params IEnumerable<SeedNode?> elements)
        => new(At) { Elements = [.. elements.OfType<SeedNode>()] };

    /// <summary>A later member replaces an earlier one of the same name. Null removes it.</summary>
    public SeedNode NewObject(params IEnumerable<(string Name, SeedNode? Value)> members)
        => new SeedNode(At) { Members = [] }.With(members);

    /// <inheritdoc cref="NewObject"/>
    public SeedNode With(params IEnumerable<(string Name, SeedNode? Value)> members)
    {
        OrderedDictionary<string, SeedNode> all = new(AsObject());
        foreach ((string name, SeedNode? value) in members)
        {
            if (value is null)
            {
                all.Remove(name);
            }
            else
            {
                all[name] = value;
            }
        }

        return this with { Members = all };
    }

    public void Add(string name, SeedNode value)
    {
        if (!AsObject().TryAdd(name, value))
        {
            throw value.At.Error($"The member {InputException.Shown(name)} appears twice. Remove one.");
        }
    }
}
