using CsCheck;
using static DynaCluster.Tests.Policies.PolicyBed;

namespace DynaCluster.Tests.Policies;

internal sealed record ModelCondition(string Prefix, string Operator, string Suffix, string Key, string[] Values)
{
    public string Name => Prefix + Operator + Suffix;
}

internal sealed record ModelStatement(
    bool IsDenial, bool IsNotAction, string[] Actions, bool IsNotResource, string[] Resources,
    ModelCondition[] Conditions)
{
    public string[] Principals { get; init; } = [];

    public override string ToString()
    {
        IEnumerable<string> blocks = Conditions.GroupBy(static one => one.Name).Select(static block
            => $"\"{block.Key}\":{{{string.Join(',', block.Select(static one => Member(one.Key, one.Values)))}}}");
        return $"{{{Member("Effect", [IsDenial ? "Deny" : "Allow"])},"
            + (Principals.Length == 0 ? "" : $"\"Principal\":{{{Member("AWS", Principals)}}},")
            + $"{Member(IsNotAction ? "NotAction" : "Action", Actions)},"
            + Member(IsNotResource ? "NotResource" : "Resource", Resources)
            + (Conditions.Length == 0 ? "}" : $",\"Condition\":{{{string.Join(',', blocks)}}}}}");
    }

    private static string Member(string name, string[] values)
        => $"\"{name}\":" + (values is [var only] ? $"\"{only}\"" : $"[\"{string.Join("\",\"", values)}\"]");
}

/// <summary>A request and its policies, from a vocabulary so small that statements often apply. An empty list of
/// statements stands for a policy that is not attached.</summary>
internal sealed record PolicyScenario(
    string Caller, string Action, string Resource, (string Key, string[] Values)[] Context, ModelStatement[] Identity,
    ModelStatement[] Boundary, ModelStatement[] OfSession, ModelStatement[] OfResource)
{
    public const string Root = Iam + "root";
    public const string User = Iam + "user/ann";
    public const string Role = Iam + "role/app";
    public const string Session = $"arn:aws:sts::{Account}:assumed-role/app/one";

    private const string Keys = "dynamodb:LeadingKeys";
    private const string Team = "aws:PrincipalTag/team";

    private static readonly Gen<string> s_text = Gen.OneOf("a", "A", "ab", "aab", "a*", "a?", "1", "1.0", "10");

    private static readonly Gen<string> s_pattern = Gen.OneOf(
        "a", "a", "A", "b", "1", "*", "*", "?", "${aws:username}", "${" + Team + "}", "${" + Team + ", 'a'}", "${*}")
        .Array[1, 3].Select(static parts => string.Concat(parts));

    private static readonly Gen<ModelCondition> s_condition = Gen.Frequency(
        (8, Conditions(
            "StringEquals StringNotEquals StringEqualsIgnoreCase StringNotEqualsIgnoreCase StringLike StringNotLike",
            Gen.OneOf(Keys, Keys, "dynamodb:Attributes", "aws:username", Team), Gen.OneOf(s_text, s_pattern))),
        (3, Conditions(
            "NumericEquals NumericNotEquals NumericLessThan NumericLessThanEquals NumericGreaterThan "
            + "NumericGreaterThanEquals", Gen.Const(Keys), Gen.OneOf("1", "1.00", "2", "10", "-1"))),
        (1, Conditions(
            "ArnEquals ArnLike ArnNotEquals ArnNotLike", Gen.Const("aws:PrincipalArn"),
            Gen.OneOf(User, Role, "arn:aws:iam::*:user/*", "arn:*:*:*:*:*/a??", "arn:aws:sts::*:*"))),
        (1, Conditions("Bool", Gen.Const("aws:SecureTransport"), Gen.OneOf("true", "false"))),
        (2, Gen.Select(
            Gen.OneOf(Keys, Team), Gen.OneOf("true", "false"),
            static (key, value) => new ModelCondition("", "Null", "", key, [value]))));

    private static readonly Gen<ModelStatement> s_statement = Gen.Select(
        OneIn(6),
        OneIn(5),
        Gen.OneOf(
            "*", "dynamodb:*", "dynamodb:*Item", "DynamoDB:getitem", "dynamodb:PutItem", "dynamodb:???Item",
            "dynamodb:Q*y", "kms:*", "s3:GetObject").Array[1, 3],
        OneIn(5),
        Gen.Frequency(
            (2, Gen.OneOf("*", "arn:aws:dynamodb:*:*:*", "arn:aws:dynamodb:eu-*:*:table/*", "arn:aws:s3:::*")),
            (2, s_pattern.Select(static name => Tables + name)),
            (1, s_pattern.Select(static name => $"arn:aws:dynamodb:*:*:table/{name}/index/*"))).Array[1, 3],
        s_condition.Array[0, 2].Select(static all => all.DistinctBy(static one => (one.Name, one.Key)).ToArray()),
        static (isDenial, isNotAction, actions, isNotResource, resources, conditions)
            => new ModelStatement(isDenial, isNotAction, actions, isNotResource, resources, conditions));

    private static readonly Gen<ModelStatement> s_resourceStatement = Gen.Select(
        s_statement,
        Gen.OneOf("*", Root, User, Role, Role, Session, Session + "2", Iam + "user/bob").Array[1, 2],
        static (statement, principals) => statement with { Principals = principals });

    public static Gen<PolicyScenario> Any { get; } =
        from caller in Gen.OneOf(Root, User, User, User, Session, Session, Session, Session)
        let policy = s_statement.Array[0, caller == Root ? 0 : 3]
        from scenario in Gen.Select(
            Gen.OneOf("dynamodb:GetItem", "dynamodb:PutItem", "dynamodb:Query", "dynamodb:DeleteTable"),
            Gen.Select(s_text, Gen.OneOf("", "", "/index/i"), static (name, index) => Tables + name + index),
            Contexts(caller),
            policy,
            Optional(policy),
            Optional(policy),
            s_resourceStatement.Array[0, 2],
            (action, resource, context, identity, boundary, session, ofResource)
                => new PolicyScenario(caller, action, resource, context, identity, boundary, session, ofResource))
        select scenario;

    public static string TextOf(ModelStatement[] policy) => Document([.. policy.Select(static one => one.ToString())]);

    public string[] ValuesOf(string key) => Array.Find(Context, entry => entry.Key == key).Values;

    public override string ToString() => $"""
        {Caller} requests {Action} on {Resource}
        {string.Join("; ", Context.Select(static entry => $"{entry.Key}=[{string.Join(", ", entry.Values)}]"))}
        identity: {TextOf(Identity)}
        boundary: {TextOf(Boundary)}
        session: {TextOf(OfSession)}
        resource: {TextOf(OfResource)}
        """;

    private static Gen<bool> OneIn(int count) => Gen.Int[1, count].Select(static number => number == 1);

    private static Gen<ModelStatement[]> Optional(Gen<ModelStatement[]> policy)
        => Gen.Select(Gen.Bool, policy, static (isAttached, statements) => isAttached ? statements : []);

    private static Gen<ModelCondition> Conditions(string operators, Gen<string> keys, Gen<string> values) => Gen.Select(
        Gen.OneOf("", "", "ForAllValues:", "ForAnyValue:"), Gen.OneOf(operators.Split(' ')),
        Gen.OneOf("", "", "IfExists"), keys, values.Array[1, 3],
        static (prefix, name, suffix, key, listed) => new ModelCondition(prefix, name, suffix, key, listed));

    private static Gen<(string Key, string[] Values)[]> Contexts(string caller) => Gen.Select(
        s_text.Array[0, 3], s_text.Array[0, 2], s_text.Array[0, 1], s_text.Array[0, 1],
        Gen.OneOf("true", "false").Array[0, 1],
        (keys, attributes, name, team, isSecure) => new (string, string[])[]
        {
            (Keys, keys), ("dynamodb:Attributes", attributes), ("aws:username", name), (Team, team),
            ("aws:SecureTransport", isSecure), ("aws:PrincipalArn", [caller == Session ? Role : caller]),
        });
}
