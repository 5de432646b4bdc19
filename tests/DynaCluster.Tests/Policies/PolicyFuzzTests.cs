using System.Buffers.Text;
using System.Net;
using System.Text.Json;
using CsCheck;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Tests.Router;
using DynaCluster.Tests.Router.Identity;
using DynaCluster.Tests.Storage;
using Microsoft.AspNetCore.Http;
using static DynaCluster.Tests.Policies.PolicyBed;

namespace DynaCluster.Tests.Policies;

public sealed class PolicyFuzzTests
{
    private static readonly string[] s_keys =
        [.. ConditionKey.Spellings.Select(static key => key.EndsWith('/') ? key + "team" : key)];

    private static readonly string[] s_operators =
    [
        "StringEquals", "StringNotLike", "StringEqualsIgnoreCaseIfExists", "ForAllValues:StringLike", "Bool", "Null",
        "ForAnyValue:NumericLessThan", "NumericNotEquals", "DateGreaterThan", "BinaryEquals", "IpAddress",
        "NotIpAddress", "ArnLike", "ArnNotEquals",
    ];

    private static readonly string[] s_values =
    [
        "", "*", "?", "a", "true", "false", "1", "-1.5E+125", "1E999999999999", "4294967296", "AQI=", "10.0.0.0/8",
        "::ffff:1.2.3.4/100", "::/0", "fe80::1%1", "2030-01-01T00:00:00Z", "0001-01-01T00:00+14:00", "9999-12", "arn:",
        "arn:*", "arn:::::", "${aws:username}", "${aws:PrincipalTag/team, ''}", "${$}", "é😀", Tables + "*",
        Iam + "root", Iam + "user/", PolicyScenario.Session,
    ];

    private static readonly string[] s_fragments =
    [
        .. s_values, "{", "}", "[", "]", "\"", "'", ":", ",", "/", "\\", "${", "\\ud800", "\\u0000", "\ud800", "\uFEFF",
        "\n", " ", "=", "%", "null", "[]", "{}", "Not", "IfExists", "\"Sid\":\"a\",", "\"Principal\":\"*\",",
        "\"Condition\":{},", "\"Id\":\"a\",", "[[[[[[[[[",
    ];

    private static readonly Gen<string> s_noise = Gen.OneOf(
        Gen.String[Gen.Char, 0, 40], Gen.OneOf(s_fragments).Array[0, 12].Select(static all => string.Concat(all)));

    private static readonly Gen<string> s_value = Gen.Frequency(
        (4, Gen.OneOf(s_values)), (1, Mutated(Gen.OneOf(s_values))));

    private static readonly Gen<string> s_document = Gen.Frequency(
        (1, s_noise),
        (1, Mutated(Gen.OneOf(ManagedPolicies.Documents.Values.Order().Append(Trusting(Account)).ToArray()))),
        (3, Mutated(PolicyScenario.Any.Select(static one => PolicyScenario.TextOf(
            one.OfResource.Length > 0 ? one.OfResource : one.Identity)))),
        (1, Gen.Select(s_value, s_value, static (start, end) => Allow(resource: start + end))),
        (1, s_value.Select(Trusting)),
        (3, Gen.Select(
            Gen.OneOf(s_operators), Gen.OneOf(s_keys), s_value,
            static (name, key, value) => Allow(condition: $$""" "{{name}}":{"{{key}}":"{{value}}"} """))));

    [Fact]
    public void A_random_document_is_rejected_or_can_be_evaluated() => FuzzDocuments(FuzzInputs.Count / 5);

    [Fact]
    public void A_random_or_changed_session_token_is_rejected() => FuzzTokens(FuzzInputs.Count / 5);

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void Random_documents_and_tokens_get_client_errors_from_the_http_api()
        => FuzzRequests(FuzzInputs.Count / 20);

    internal static void FuzzRequests(long count)
    {
        using GateBed bed = new();
        Assert.Equal(200, bed.Router.CallAsync("CreateTable", """
            {"TableName":"abc","BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],
             "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"S"}]}
            """).Result.Status);
        long parsed = 0;
        Gen.Select(s_document, s_noise).Sample(
            (document, token) =>
            {
                string form = $"Action=AssumeRole&Version=2011-06-15&RoleSessionName=ab&RoleArn={Iam}role/r&Policy=";
                HttpRequest sts = bed.Request(bed.Writer, "", form + WebUtility.UrlEncode(document), "us-east-1/sts");
                sts.ContentType = "application/x-www-form-urlencoded";
                HttpRequest put = bed.Request(bed.Writer, "PutResourcePolicy", JsonSerializer.Serialize(
                    new { ResourceArn = Tables + "abc", Policy = document }));
                HttpRequest session = bed.Request(AccessCredentials.CreateTemporary().WithSession(token));
                Assert.All(
                    [sts, session], request => Assert.InRange(bed.SendAsync(request).Result.Status, 400, 499));
                DoorAnswer stored = bed.SendAsync(put).Result;
                Assert.InRange(stored.Status, 200, 499);
                parsed += stored.Text.Contains("(line ", StringComparison.Ordinal) ? 1 : 0;
            },
            iter: count,
            threads: 1);
        Assert.InRange(parsed, count / 2, count); // the parser, and no earlier check, rejects most documents
    }

    internal static void FuzzDocuments(long count)
    {
        long accepted = 0;
        Gen.Select(s_document, s_value.Array[0, 2]).Sample(
            (text, values) =>
            {
                PolicyKind kind = !text.Contains("\"Principal\"") ? PolicyKind.Identity
                    : text.Contains("Resource\"") ? PolicyKind.Resource
                    : PolicyKind.Trust;
                if (TryParse(text, kind) is { } document)
                {
                    Interlocked.Increment(ref accepted);
                    Use(document, PolicyDocument.Parse(PolicyText.Normalize(text), kind), values);
                }
            },
            iter: count);
        Assert.InRange(accepted, count / 10, count - (count / 10));
    }

    internal static void FuzzTokens(long count)
    {
        using TemporaryFolder folder = new();
        Keyring keyring = new(folder[Keyring.FileName]);
        AccessBed bed = new();
        Assert.Null(bed.Reseal(keyring.AddNew()));
        CatalogSnapshot catalog = bed.Snapshot;

        // Base64 has three kinds of ending, by the length of the content.
        string[] valid = [.. Enumerable.Range(1, 3).Select(length => SessionTokens.Seal(
            new SessionToken { ClusterId = catalog.Cluster.ClusterId, KeyId = "KEY", Secret = new string('s', length) },
            keyring, catalog))];
        Assert.All(valid, token => Assert.NotNull(SessionTokens.Open(token, "KEY", keyring, catalog)));
        Gen.OneOf(
            s_noise,
            Gen.Byte.Array[0, 60].Select(static bytes => Base64Url.EncodeToString([1, .. bytes])),
            Gen.String[Gen.Char["AQgw_-=% \n"], 0, 8],
            Mutated(Gen.OneOf(valid)),
            Gen.Select(
                Gen.OneOf(valid), Gen.Int[0, 4], Gen.String[Gen.Char["ABQgw_=% "], 0, 4],
                static (token, cut, end) => token[..^cut] + end))
            .Sample(
                token => SessionTokens.Open(token, "KEY", keyring, catalog) is null
                    || valid.Contains(string.Concat(token.Where(static c => !"=% \t\r\n".Contains(c)))), // only padded
                iter: count);
    }

    /// <summary>Replaces one or two short ranges of a text.</summary>
    private static Gen<string> Mutated(Gen<string> texts) => Gen.Select(
        texts,
        Gen.Select(
            Gen.Int[0, 9_999], Gen.Int[0, 3],
            Gen.OneOf(Gen.OneOf(s_fragments), Gen.String[Gen.Char[' ', '~'], 0, 1])).Array[1, 2],
        static (text, edits) => edits.Aggregate(text, static (before, edit) =>
        {
            int at = edit.Item1 % (before.Length + 1);
            return before[..at] + edit.Item3 + before[Math.Min(before.Length, at + edit.Item2)..];
        }));

    private static PolicyDocument? TryParse(string text, PolicyKind kind)
    {
        try
        {
            return PolicyDocument.Parse(text, kind);
        }
        catch (PolicyException e)
        {
            Assert.Matches(@"\(line \d+, column \d+", e.Message);
            return null;
        }
    }

    /// <summary>Does all that a node does with a stored policy. Its normal form must give the same results.</summary>
    private static void Use(PolicyDocument document, PolicyDocument normal, string[] values)
    {
        ListedValues context = new([.. s_keys.Select(key => (key, values))]);
        PolicyAction action = document.Statements[0].Actions.FirstOrDefault() ?? PolicyAction.Of("GetItem");
        string resource = values is [_, var other] ? other : Tables + "a";
        string ResultsOf(PolicyDocument one)
        {
            PolicyLayer layer = one.Principals.Any() ? PolicyLayer.Resource : PolicyLayer.Identity;
            Principal user = new() { Kind = PrincipalKind.User, Account = Account, Policies = [new("p", layer, one)] };
            object?[] results =
            [
                new PolicyEvaluator(user, action, resource, null).Decide(context),
                .. StatementResult.AllOf(user, action, resource, null, context).Select(static each => each.Mismatch),
                PolicyScope.FindPublic(one)?.Label,
                PolicyScope.FindUnrelated(one, Tables + "a")?.Label,
                PolicyScope.FindForeign(one, "us-east-1", Account).Count(),
                .. PolicyScope.NetworksOf(one),
            ];
            return string.Join('\n', results);
        }

        Assert.Equal(ResultsOf(document), ResultsOf(normal));
    }
}
