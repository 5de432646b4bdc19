using System.Globalization;
using System.Text.RegularExpressions;

namespace DynaCluster.Router.Seeding;

/// <summary>Evaluates the intrinsic functions of a CloudFormation template that do not need a deployed stack.</summary>
internal sealed partial class TemplateEvaluator(SeedNode template, SeedSettings settings)
{
    private const int DepthMax = 200;
    private const int StepsMax = 1_000_000;
    private const int TextLengthMax = 64 * 1024;

    private readonly Dictionary<string, TemplateEvaluator?> _nested = [];
    private int _depth;
    private int _steps;

    [GeneratedRegex(@"\$\{(!?)([^}]*)\}")]
    private static partial Regex Variable { get; }

    [GeneratedRegex(@"\{\{resolve:([^}]+)\}\}")]
    private static partial Regex DynamicReference { get; }

    public SeedNode Template => template;

    /// <summary>Has the templates of nested stacks; null for a template that was passed as a file.</summary>
    public CloudAssembly? Assembly { get; init; }

    public string StackName { get; init; } = "local";

    /// <summary>Evaluates the value that the parent stack passes for a parameter, if it passes one.</summary>
    private Func<string, string?> Passed { get; init; } = static _ => null;

    /// <param name="id">The logical ID of a resource of the type AWS::CloudFormation::Stack.</param>
    /// <returns>Null if its template is not available.</returns>
    public TemplateEvaluator? OpenNested(string id)
    {
        if (!_nested.TryGetValue(id, out TemplateEvaluator? nested))
        {
            SeedNode stack = template.Required("Resources").Required(id);
            _nested[id] = nested = Assembly?.ReadNested(stack) is not { } inner ? null : new(inner, settings)
            {
                Assembly = Assembly,
                StackName = $"{StackName}-{id}",
                Passed = name => Evaluate(stack["Properties"]?["Parameters"]?[name])?.AsText(),
            };
        }

        return nested;
    }

    /// <returns>Null for AWS::NoValue.</returns>
    public SeedNode? Evaluate(SeedNode? node)
    {
        if (node is null)
        {
            return null;
        }

        try
        {
            SeedNode? result = ++_depth > DepthMax || ++_steps > StepsMax
                ? throw node.At.Error("This value depends on itself or is too complex. Simplify it.")
                : Expand(node);
            return result?.Scalar?.Length > TextLengthMax ? throw node.At.Error("This text is too long.") : result;
        }
        finally
        {
            _depth--;
        }
    }

    /// <summary>The name of a table that has no TableName.</summary>
    public string NameTable(string id) => Assembly?.NameTable(this, id) ?? id;

    public bool Holds(SeedNode condition) => IsTrue(template["Conditions"]?[condition.AsText()]
        ?? throw condition.At.Error($"Define the condition {condition.Scalar} under Conditions."));

    private SeedNode? Expand(SeedNode node) => node switch
    {
        { Failure: { } failure } => throw failure,
        { Scalar: { } text } when DynamicReference.IsMatch(text)
            => node.NewText(DynamicReference.Replace(text, match => Supplied(match.Groups[1].Value, node))),
        { Members.Count: 1 } when node.Members.GetAt(0) is var (name, argument)
            && (name is "Ref" or "Condition" || name.StartsWith("Fn::", StringComparison.Ordinal))
            => Call(name, argument) is var result && result?.Scalar is not null ? Expand(result) : result,
        { Members: { } members } => node.NewObject(members.Select(one => (one.Key, Evaluate(one.Value)))),
        { Elements: { } elements } => node.NewList(elements.Select(Evaluate)),
        _ => node,
    };

    private SeedNode? Call(string function, SeedNode argument) => (function, argument.Elements) switch
    {
        ("Ref" or "Fn::GetAtt", null) => Resolve(TextOf(argument), argument),
        ("Fn::ImportValue", null) => argument.NewText(Import(TextOf(argument), argument)),
        ("Fn::GetAtt", [var resource, var attribute]) => Resolve($"{TextOf(resource)}.{TextOf(attribute)}", argument),
        ("Fn::Sub", null) => Substitute(argument, null),
        ("Fn::Sub", [var text, var variables]) => Substitute(text, variables),
        ("Fn::Join", [var separator, var list])
            => argument.NewText(string.Join(TextOf(separator), ValueOf(list).AsList().Select(TextOf))),
        ("Fn::Split", [var separator, var text])
            => argument.NewList(TextOf(text).Split(TextOf(separator)).Select(text.NewText)),
        ("Fn::Select", [var index, var list]) when int.TryParse(TextOf(index), CultureInfo.InvariantCulture, out int at)
            => ValueOf(list).AsList().ElementAtOrDefault(at) ?? throw index.At.Error("The list has no such element."),
        ("Fn::FindInMap", [var map, var key, var name, .. var rest])
            => Evaluate(template["Mappings"]?[TextOf(map)]?[TextOf(key)]?[TextOf(name)]) ?? (rest is [var fallback]
                ? Evaluate(fallback.Required("DefaultValue"))
                : throw map.At.Error($"Add {TextOf(map)}.{TextOf(key)}.{TextOf(name)} to Mappings.")),
        ("Fn::If", [var condition, var yes, var no]) => Evaluate(Holds(condition) ? yes : no),
        ("Condition", null) => Boolean(argument, Holds(argument)),
        ("Fn::Equals", [var one, var other]) => Boolean(argument, TextOf(one) == TextOf(other)),
        ("Fn::Not", [var condition]) => Boolean(argument, !IsTrue(condition)),
        ("Fn::And", { } conditions) => Boolean(argument, conditions.TrueForAll(IsTrue)),
        ("Fn::Or", { } conditions) => Boolean(argument, conditions.Exists(IsTrue)),
        _ => throw argument.At.Error($"{function} has invalid arguments, or cannot be evaluated without a deployed "
            + "stack. Use a value or a parameter instead."),
    };

    private SeedNode? Resolve(string name, SeedNode use)
    {
        SeedNode? parameter = template["Parameters"]?[name];
        string type = parameter?["Type"]?.Scalar ?? "";
        string? text = settings.Find(name) ?? Passed(name) ?? name switch
        {
            "AWS::NoValue" => null,
            "AWS::Region" => settings.Router.Region,
            "AWS::AccountId" => settings.Router.Account,
            "AWS::Partition" => "aws",
            "AWS::URLSuffix" => "amazonaws.com",
            "AWS::StackName" when parameter is null => StackName,

            // The default of an SSM parameter is its name, not its value.
            _ when parameter?["Default"] is { } value && !type.StartsWith("AWS::SSM", StringComparison.Ordinal)
                => value.AsText(),
            _ => OfResource(name.Split('.', 2)) ?? throw SeedSettings.Missing(name, use.At),
        };
        return text is null ? null
            : type is "CommaDelimitedList" or "List<Number>"
                ? use.NewList(text.Split(',', StringSplitOptions.TrimEntries).Select(use.NewText))
            : use.NewText(text);
    }

    /// <param name="path">A logical ID, and for Fn::GetAtt an attribute.</param>
    /// <returns>Null if only AWS could resolve it.</returns>
    private string? OfResource(string[] path)
    {
        SeedNode? resource = template["Resources"]?[path[0]];
        string? type = resource?.Members?.GetValueOrDefault("Type")?.Scalar;
        return (type, path) switch
        {
            (_, [var id]) when TemplateTables.IsTable(type) => Evaluate(
                resource?["Properties"]?[AmplifyTables.Is(type) ? "tableName" : "TableName"])?.AsText()
                ?? NameTable(id),
            ("AWS::AppSync::GraphQLApi", [_, "ApiId"]) => "local", // Amplify puts it into the names of its tables
            (TemplateTables.Stack, [var id, var output]) when output.Split('.', 2) is ["Outputs", var name]
                && OpenNested(id) is { } nested => nested.Evaluate(nested.Template["Outputs"]?[name]?["Value"])?.Scalar,
            _ => null,
        };
    }

    private string Import(string name, SeedNode use)
        => settings.Find(name) ?? Assembly?.FindExport(name) ?? throw SeedSettings.Missing(name, use.At);

    /// <summary>A value that only AWS could resolve.</summary>
    private string Supplied(string name, SeedNode use)
        => settings.Find(name) ?? throw SeedSettings.Missing(name, use.At);

    private SeedNode Substitute(SeedNode text, SeedNode? variables) => text.NewText(Variable.Replace(
        text.Scalar ?? TextOf(text), // a dynamic reference in it may have variables
        match => match.Groups[2].Value is var name && match.Groups[1].Length > 0
            ? "${" + name + "}"
            : TextOf(variables?[name] ?? Resolve(name, text) ?? text.NewText(""))));

    private static SeedNode Boolean(SeedNode at, bool value) => at.NewText(value ? "true" : "false");

    private bool IsTrue(SeedNode node) => TextOf(node) == "true";

    private string TextOf(SeedNode node) => ValueOf(node).AsText();

    private SeedNode ValueOf(SeedNode node) => Evaluate(node) ?? node.NewText("");
}
