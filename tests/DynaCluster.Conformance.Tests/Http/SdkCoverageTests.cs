using System.Reflection;
using System.Text.Json.Nodes;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Amazon.Runtime;
using static DynaCluster.Conformance.Tests.Http.SdkShapes;

namespace DynaCluster.Conformance.Tests.Http;

/// <summary>
/// Fails when the pinned AWS SDK for .NET has an operation, a request member or an enum value that the server neither
/// knows nor rejects as unsupported. The server ignores unknown members, so a member counts as known if a value of the
/// wrong JSON type is rejected. tests/clients/features/model.mjs does the same for JavaScript.
/// </summary>
public sealed class SdkCoverageTests(Target target, StrictServer strict) : IClassFixture<StrictServer>
{
    private const string Unsupported = "is not supported";

    /// <summary>Members without which these requests are rejected before the others are examined.</summary>
    private const string Needed = """
        {
            "CreateTable": {"KeySchema": [{"AttributeName": "a", "KeyType": "HASH"}], "AttributeDefinitions": []},
            "RestoreTableFromBackup": {"BackupArn": "arn:aws:dynamodb:us-east-1:000000000000:table/aaa/backup/a"},
            "RestoreTableToPointInTime": {"SourceTableName": "aaa", "UseLatestRestorableTime": true}
        }
        """;

    public static TheoryData<string> Operations =>
    [
        .. typeof(IAmazonDynamoDB).GetMethods().SelectMany(static method => method.GetParameters())
            .Select(static parameter => parameter.ParameterType)
            .Where(static type => type.IsSubclassOf(typeof(AmazonDynamoDBRequest)))
            .Select(static type => type.Name[..^"Request".Length]).Distinct(),
    ];

    [Theory]
    [MemberData(nameof(Operations))]
    public async Task Each_member_and_enum_value_is_known_or_rejected_as_unsupported(string operation)
    {
        Type request = typeof(PutItemRequest).Assembly.GetType($"Amazon.DynamoDBv2.Model.{operation}Request", true)!;
        Task<string> SendAsync(JsonNode body)
        {
            foreach ((string name, JsonNode? value) in JsonNode.Parse(Needed)![operation]?.AsObject() ?? [])
            {
                body[name] = (body[name] is null || $"{body[name]}" == "aaaa" ? value : body[name])!.DeepClone();
            }

            return CallAsync(target.Http, strict.Process.Endpoint, operation, body.ToJsonString());
        }

        string plain = await SendAsync(Sample(request));
        if (plain.Contains($"{operation} {Unsupported}", StringComparison.Ordinal))
        {
            return;
        }

        List<string> unknown = plain.Contains("UnknownOperation", StringComparison.Ordinal) ? [operation] : [];
        foreach ((string path, Type type, Func<JsonNode, JsonNode> put) in MembersOf(request, "", static all => all))
        {
            string answer = await SendAsync(put(Sample(type) is JsonValue ? new JsonObject { ["a"] = 1 } : 7));
            if (!answer.Contains("SerializationException", StringComparison.Ordinal)
                && !answer.Contains(Unsupported, StringComparison.Ordinal))
            {
                unknown.Add($"{path}: {answer}");
            }

            foreach (string word in WordsOf(type))
            {
                // A value is known if it is treated otherwise than one that does not exist.
                answer = await SendAsync(put(word));
                if (!answer.Contains(Unsupported, StringComparison.Ordinal)
                    && answer.Replace($"'{word}'", "'NOPE'", StringComparison.Ordinal) == await SendAsync(put("NOPE")))
                {
                    unknown.Add($"{path} = {word}: {answer}");
                }
            }
        }

        Assert.True(unknown.Count == 0, string.Join('\n', unknown));
    }

    private static IEnumerable<string> WordsOf(Type type) => type.IsSubclassOf(typeof(ConstantClass))
        ? type.GetFields(BindingFlags.Public | BindingFlags.Static).Select(static one => $"{one.GetValue(null)}")
        : [];

    /// <param name="put">Makes a whole request that has the given value in this place.</param>
    private static IEnumerable<(string Path, Type Type, Func<JsonNode, JsonNode> Put)> MembersOf(
        Type type, string path, Func<JsonNode, JsonNode> put)
    {
        if (type.IsGenericType && Nullable.GetUnderlyingType(type) is null)
        {
            return MembersOf(type.GenericTypeArguments[^1], path, one => put(type.GenericTypeArguments.Length == 1
                ? new JsonArray(one)
                : new JsonObject { ["aaaa"] = one }));
        }

        return !IsStructure(type) ? [] : type
            .GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Where(static member => !member.Name.StartsWith("Is", StringComparison.Ordinal)) // such as IsLimitSet
            .SelectMany(member =>
            {
                JsonNode Put(JsonNode value)
                {
                    JsonNode owner = Sample(type);
                    owner[member.Name] = value;
                    return put(owner);
                }

                string own = $"{path}.{member.Name}";
                return MembersOf(member.PropertyType, own, Put).Prepend((own, member.PropertyType, Put));
            });
    }
}
