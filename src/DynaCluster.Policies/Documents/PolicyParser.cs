using System.Collections.Frozen;
using System.Text.Json;
using DynaCluster.Policies.Conditions;
using DynaCluster.Policies.Patterns;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Documents;

/// <summary>Validates and compiles one policy document. Every fault is a <see cref="PolicyException"/>.</summary>
internal sealed class PolicyParser(PolicyKind kind)
{
    public const string DefaultVersion = "2008-10-17";

    private const string VersionWithVariables = "2012-10-17";

    /// <summary>Bounds the work for each character that a pattern is matched against.</summary>
    private const int InnerSegmentLengthMax = 128;

    /// <summary>Operations that have no action of their own, which policies often list all the same.</summary>
    private static readonly string[] s_compositeOperations =
    [
        "dynamodb:TransactWriteItems", "dynamodb:TransactGetItems", "dynamodb:ExecuteStatement",
        "dynamodb:BatchExecuteStatement", "dynamodb:ExecuteTransaction", "dynamodb:ConditionCheck",
    ];

    private readonly List<string> _warnings = [];
    private readonly List<string> _unknownActions = [];
    private readonly HashSet<string> _claims = [];
    private bool _hasVariables;
    private bool _hasProvider;
    private string? _openTrust;

    public PolicyDocument Parse(PolicyNode root)
    {
        root.AsObject("Version", "Id", "Statement")["Id"]?.AsString();
        _hasVariables = (root["Version"]?.AsString() ?? DefaultVersion) switch
        {
            VersionWithVariables => true,
            DefaultVersion => false,
            _ => throw root["Version"]!.Fault($"The version must be {VersionWithVariables} or {DefaultVersion}"),
        };
        HashSet<string> ids = [];
        List<PolicyStatement> statements = [];
        IReadOnlyList<PolicyNode> nodes = Required(root, "Statement").AsList();
        _hasProvider = nodes.Any(static node => node["Principal"]?["Federated"] is not null);
        foreach (PolicyNode node in nodes)
        {
            statements.Add(ParseStatement(node, statements.Count + 1));
            if (node["Sid"] is { Text.Length: > 0 } id && !ids.Add(id.Text))
            {
                throw id.Fault("The Statement Ids in the policy are not unique");
            }

            _warnings.AddRange(PolicyAdvice.Of(statements[^1], statements[^1].IsNotAction)
                .Concat(CheckProviders(statements[^1], node))
                .Select(advice => $"Statement {statements[^1].Label}: {advice}"));
        }

        return new(statements)
        {
            Warnings = _warnings,
            OpenTrust = _openTrust,
            UnknownActions = _unknownActions,
            Claims = _claims,
        };
    }

    public static bool IsComposite(string action) => s_compositeOperations
        .Any(name => Glob.Of([(action.ToUpperInvariant(), false)]).Matches(name.ToUpperInvariant()));

    private static PolicyNode Required(PolicyNode owner, string name)
        => owner[name] ?? throw owner.Fault($"Missing required field {name}");

    /// <summary>Finds an element or its negation, such as Action or NotAction.</summary>
    private static PolicyNode Either(PolicyNode owner, string name) => owner["Not" + name] is not { } negated
        ? Required(owner, name)
        : owner[name] is null ? negated : throw negated.Fault($"A statement cannot have both {name} and Not{name}");

    private static T Compile<T>(PolicyNode node, Func<T> compile)
    {
        try
        {
            return compile();
        }
        catch (FormatException e)
        {
            throw node.Fault(e.Message.TrimEnd('.'));
        }
    }

    /// <summary>Earlier versions have stored open policies for the shared issuers other than GitHub. Those must still
    /// compile, so the catalog rejects them only when they are new.</summary>
    /// <returns>Warnings.</returns>
    private List<string> CheckProviders(PolicyStatement statement, PolicyNode node)
    {
        List<string> warnings = [];
        foreach (string issuer in FederatedTrust.FindUnrestricted(statement))
        {
            string? open = SharedIssuers.Find(issuer)?.DescribeOpen(issuer);
            if (open is not null)
            {
                PolicyException fault = issuer == WebClaims.GitHub ? throw node.Fault(open) : node.Fault(open);
                _openTrust ??= fault.Message;
            }

            warnings.Add(open is not null ? open + "." : $"Every token that {issuer} issues for this cluster can "
                + $"assume the role. To limit that, add a condition on {issuer}:sub.");
        }

        return warnings;
    }

    private PolicyStatement ParseStatement(PolicyNode node, int number)
    {
        node.AsObject(
            "Sid", "Effect", "Principal", "NotPrincipal", "Action", "NotAction", "Resource", "NotResource",
            "Condition");
        if (node["NotPrincipal"] is { } excluded)
        {
            throw excluded.Fault(
                "NotPrincipal is not supported. Use the principal * with the condition ArnNotEquals on "
                + "aws:PrincipalArn");
        }

        PolicyNode? prohibited = kind == PolicyKind.Identity ? node["Principal"]
            : kind == PolicyKind.Trust ? node["Resource"] ?? node["NotResource"]
            : null;
        if (prohibited is not null)
        {
            throw prohibited.Fault($"{kind} policies cannot have the field {prohibited.Name}");
        }

        PolicyNode effect = Required(node, "Effect");
        int unknownBefore = _unknownActions.Count;
        (string Text, PolicyAction[] Actions)[] entries = ParseActions(Either(node, "Action"), effect.Text == "Deny");
        FrozenSet<PolicyAction> actions = entries.SelectMany(static entry => entry.Actions).ToFrozenSet();

        PrincipalElement principals = kind == PolicyKind.Identity
            ? PrincipalElement.None
            : PrincipalElement.Parse(Required(node, "Principal"), kind);

        // An unknown action may exist in a later version, which must still accept the statement's keys. Likewise,
        // stored policies have AssumeRoleWithWebIdentity with any key, but without a provider (hazard I11).
        bool isForeign = principals is { IsExternal: true, Names: [] }
            || (_unknownActions.Count == unknownBefore && !_hasProvider && actions.All(static action
                => action.IsDenyOnly || action.Service == "s3" || action == PolicyAction.AssumeWithWebIdentity));
        return new PolicyStatement
        {
            Label = node["Sid"]?.AsString() is { Length: > 0 } id ? id : $"{number}",
            IsDenial = effect.AsString() is "Allow" or "Deny"
                ? effect.Text == "Deny"
                : throw effect.Fault("The effect must be Allow or Deny"),
            Actions = actions,
            Entries = entries,
            IsNotAction = node["NotAction"] is not null,
            Principals = principals.Names,
            Resources = kind == PolicyKind.Trust ? [] : [.. Either(node, "Resource").AsList().Select(ParseResource)],
            IsNotResource = node["NotResource"] is not null,
            Conditions = [.. node["Condition"]?.AsObject().Children.SelectMany(
                block => ParseConditions(block, actions, isForeign)) ?? []],
        };
    }

    private (string, PolicyAction[])[] ParseActions(PolicyNode element, bool isDenial) => element.Name == "Action"
        ? [.. element.AsList().Select(node => (node.Text, ParseAction(node, denies: isDenial, allows: !isDenial)))]
        : [("NotAction", [.. PolicyAction.All.Except(
            element.AsList().SelectMany(node => ParseAction(node, denies: false, allows: false)))])];

    /// <summary>A misspelled action is harmless only where it allows.</summary>
    private PolicyAction[] ParseAction(PolicyNode node, bool denies, bool allows)
    {
        string text = node.AsString();
        string service = text.Split(':')[0].ToLowerInvariant();
        if (text != "*" && (text.Split(':') is not [{ Length: > 0 }, { Length: > 0 }]
            || !service.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-')))
        {
            throw node.Fault("An action must be * or have the form service:Name");
        }

        Glob pattern = Glob.Of([(text.ToUpperInvariant(), false)]);
        PolicyAction[] found = pattern.HasWildcard
            ? [.. PolicyAction.All.Concat(denies ? PolicyAction.DenyOnly[service] : [])
                .Where(one => pattern.Matches(one.Name.ToUpperInvariant()))]
            : PolicyAction.Find(text) is { } named && (denies || !named.IsDenyOnly) ? [named] : [];
        if (found.Length > 0)
        {
            return found;
        }

        if (IsComposite(text))
        {
            _warnings.Add($"{text} has no effect, as in DynamoDB. Transactions and PartiQL statements need the actions "
                + $"of their parts, such as dynamodb:PutItem or dynamodb:PartiQLSelect ({node.Position}).");
        }
        else if (service.StartsWith("dyn", StringComparison.Ordinal) || (service == "sts" && !IsOfSts(text)))
        {
            if (service is "dynamodb" or "dynacluster")
            {
                _unknownActions.Add(allows ? text : throw node.Fault($"There is no action {text}"));
            }

            _warnings.Add($"{text} matches no action here. Check its spelling ({node.Position}).");
        }

        return found;
    }

    /// <summary>Whether it begins like an action of AWS's STS that needs no permission here, or does not exist here.
    /// </summary>
    private static bool IsOfSts(string action) => ((string[])["Get", "Set", "Decode", "AssumeRoleWith", "AssumeRoot"])
        .Any(start => action.StartsWith("sts:" + start, StringComparison.OrdinalIgnoreCase));

    private ArnPattern ParseResource(PolicyNode node)
    {
        ArnPattern pattern = new(Compile(node, () => ParseTemplate(node.AsString()))) { Text = node.Text };
        if (node.Text.Split(':', 6) is [_, _, "dynamodb", _, _, var path] && path.Split('/')[0] is var type
            && type is not ("table" or "global-table") && !type.AsSpan().ContainsAny("*?$"))
        {
            _warnings.Add($"{node.Text} matches no resource, because it does not name table/ ({node.Position}).");
        }

        return node.Text == "*" || (node.Text.StartsWith("arn:", StringComparison.Ordinal)
            && (pattern.Fields.Length == ArnPattern.FieldCount || node.Text.EndsWith('*')))
            ? pattern
            : throw node.Fault("A resource must be * or an ARN, such as arn:aws:dynamodb:*:*:table/NAME");
    }

    private Template ParseTemplate(string text)
    {
        if (!_hasVariables && text.Contains("${", StringComparison.Ordinal))
        {
            throw new FormatException($"Policy variables need \"Version\": \"{VersionWithVariables}\"");
        }

        Template template = Template.Parse(text);
        foreach (ConditionKey variable in template.Variables)
        {
            NoteClaim(variable);
        }

        return template.Outline.InnerLengthMax <= InnerSegmentLengthMax ? template : throw new FormatException(
            $"A pattern can have at most {InnerSegmentLengthMax} characters between two wildcards or variables");
    }

    private IEnumerable<Condition> ParseConditions(PolicyNode block, FrozenSet<PolicyAction> actions, bool isForeign)
    {
        ConditionOperator comparison = ConditionOperator.Find(block.Name!) // it is a member
            ?? throw block.Fault($"There is no condition operator {block.Name}");
        foreach (PolicyNode node in block.AsObject().Children)
        {
            ConditionKey key = isForeign ? ParseForeignKey(node, comparison, actions) : ParseKey(node);
            if (!comparison.Fits(key))
            {
                throw node.Fault($"{comparison.Text} cannot be used with {key.Text}, whose values have another type");
            }

            IReadOnlyList<PolicyNode> values = node.AsList();
            yield return new Condition(comparison, key, [.. values.Select(static value => value.Text)],
            [
                .. values.Select(value => value.Kind
                    is JsonTokenType.String or JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False
                    ? Compile(value, () => comparison.Compile(value.Text, ParseTemplate))
                    : throw value.Fault("A string, number or boolean is expected")),
            ]);
        }
    }

    /// <summary>A misspelled key must not pass as absent, because ForAllValues and IfExists would then hold.</summary>
    private ConditionKey ParseKey(PolicyNode node)
    {
        string text = node.Name!; // it is a member
        ConditionKey key = ConditionKey.Find(text) ?? throw node.Fault($"The condition key {text} is not supported" + (
            text.Equals("aws:SourceVpc", StringComparison.OrdinalIgnoreCase)
                ? ". Use aws:SourceVpce with the name of a network"
                : text.StartsWith("https://", StringComparison.Ordinal) ? ". Leave out https://"
                : ""));
        return Compile(node, () => NoteClaim(key));
    }

    /// <exception cref="FormatException">It is a claim that this kind of policy cannot see.</exception>
    private ConditionKey NoteClaim(ConditionKey key)
    {
        if (key.Name == ConditionName.Claim && _claims.Add(key.Tag)
            && kind != PolicyKind.Trust && !WebClaims.IsOfSession(key.Tag))
        {
            throw new FormatException(
                $"Only a trust policy can use {key.Text}. A session keeps the claims sub and aud, and its tags");
        }

        return key;
    }

    /// <summary>A statement about other services may have any key.</summary>
    private ConditionKey ParseForeignKey(PolicyNode node, ConditionOperator comparison, FrozenSet<PolicyAction> actions)
    {
        string text = node.Name!; // it is a member
        ConditionKey enclosing = new(ConditionName.EnclosingOperation, text);
        if (text.Equals("dax:EnclosingOperation", StringComparison.OrdinalIgnoreCase) && comparison.Fits(enclosing))
        {
            return enclosing;
        }

        if (ConditionKey.Find(text) is { Name: not (ConditionName.ScalingNamespace or ConditionName.Claim) } key)
        {
            return key;
        }

        if (actions.Any(static action => action.Service != "sts"))
        {
            _warnings.Add(actions.Any(static action => action.IsDenyOnly)
                ? $"The condition key {text} is not evaluated, so the Deny applies regardless of it ({node.Position})."
                : $"No import or export has the condition key {text} ({node.Position}).");
        }

        return new ConditionKey(ConditionName.Foreign, text);
    }
}
