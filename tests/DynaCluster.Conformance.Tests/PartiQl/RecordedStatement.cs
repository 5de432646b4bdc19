using System.Globalization;
using System.Text.Json.Nodes;
using Amazon.DynamoDBv2.Model;

namespace DynaCluster.Conformance.Tests.PartiQl;

/// <summary>One statement of statements.txt, which says how it is written.</summary>
/// <param name="Parameters">Null: none.</param>
/// <param name="Answer">With = or ! in front.</param>
internal sealed record RecordedStatement(
    string Text, List<AttributeValue>? Parameters, int? Limit, bool IsConsistent, string Answer)
{
    private const string LimitWord = "limit ";

    public static IEnumerable<RecordedStatement> ReadAll()
    {
        RecordedStatement? next = null;
        foreach (string line in File.ReadLines(Path.Combine(AppContext.BaseDirectory, "PartiQl", "statements.txt")))
        {
            if (line.Length == 0 || line[0] == '#')
            {
                continue;
            }

            if (next is null)
            {
                next = new RecordedStatement(line, null, null, false, "");
            }
            else if (line.StartsWith("? ", StringComparison.Ordinal))
            {
                next = next with { Parameters = ParametersOf(line[2..]) };
            }
            else if (line.StartsWith(LimitWord, StringComparison.Ordinal))
            {
                next = next with { Limit = int.Parse(line[LimitWord.Length..], CultureInfo.InvariantCulture) };
            }
            else if (line == "consistent")
            {
                next = next with { IsConsistent = true };
            }
            else
            {
                Assert.True(line[0] is '=' or '!', $"{next.Text} has no answer");
                yield return next with { Answer = line };
                next = null;
            }
        }
    }

    private static List<AttributeValue> ParametersOf(string json)
        => [.. JsonNode.Parse(json)!.AsArray().Select(ValueOf)]; // the line is there

    private static AttributeValue ValueOf(JsonNode? value)
    {
        (string type, JsonNode? said) = value!.AsObject().Single(); // {"S": "a"}
        return type switch
        {
            "S" => TestItems.S((string)said!),
            "N" => TestItems.N((string)said!),
            "BOOL" => TestItems.Bool((bool)said!),
            "NULL" => TestItems.Null(),
            "SS" => TestItems.SS([.. said!.AsArray().Select(static one => (string)one!)]),
            "L" => TestItems.L([.. said!.AsArray().Select(ValueOf)]),
            _ => throw new FormatException(type),
        };
    }
}
