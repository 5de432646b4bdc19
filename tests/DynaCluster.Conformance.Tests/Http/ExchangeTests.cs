using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace DynaCluster.Conformance.Tests.Http;

/// <summary>Runs the cases of the exchanges files with default options and with --strict-validation.</summary>
public sealed class ExchangeTests(Target target, StrictServer strict) : IClassFixture<StrictServer>
{
    private static readonly Dictionary<string, string[]> s_cases = Directory
        .GetFiles(Path.Combine(AppContext.BaseDirectory, "Http"), "*exchanges.txt").Order(StringComparer.Ordinal)
        .SelectMany(static file => File.ReadAllText(file).Split("\n## ").Skip(1))
        .Select(static text => text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        .ToDictionary(static lines => lines[0], static lines => lines[1..]);

    public static TheoryData<string> Cases => [.. s_cases.Keys];

    [Theory]
    [MemberData(nameof(Cases))]
    public Task With_default_options(string name) => RunAsync(target.Endpoint, "default", s_cases[name]);

    [Theory]
    [MemberData(nameof(Cases))]
    public Task With_strict_validation(string name) => RunAsync(strict.Process.Endpoint, "strict", s_cases[name]);

    private async Task RunAsync(string endpoint, string mode, string[] lines)
    {
        await using ExchangeSession session = new(target.Http, endpoint);
        for (int at = 0; at < lines.Length;)
        {
            string[] request = lines[at++].Split(' ', 2);
            string expected = "= 200";
            for (; at < lines.Length && lines[at].Split(' ')[0] is "=" or "default=" or "strict="; at++)
            {
                expected = lines[at][0] == '=' || lines[at].StartsWith(mode, StringComparison.Ordinal)
                    ? lines[at]
                    : expected;
            }

            JsonNode response = await session.RunAsync(request[0], request[1]);
            AssertResponse(await session.ExpandAsync(expected.Split(' ', 2)[1]), response, lines[at - 1]);
        }
    }

    private static void AssertResponse(string expected, JsonNode response, string line)
    {
        string actual = response["__type"] is { } type
            ? $"{((string)type!).Split('#')[1]} {response["message"] ?? response["Message"]}".TrimEnd()
            : $"200 {response.ToJsonString()}";
        string shown = $"At: {line}\nExpected: {expected}\nActual: {actual[..Math.Min(actual.Length, 2000)]}";
        string[] parts = expected
            .Replace("VE ", "ValidationException ", StringComparison.Ordinal)
            .Replace("[P]", "One or more parameter values were invalid: ", StringComparison.Ordinal)
            .Replace("[1]", "1 validation error detected: ", StringComparison.Ordinal)
            .Split(" ! ");
        string pattern = Regex.Escape(parts[0] == "200" ? "200…" : parts[0])
            .Replace("…", ".*", StringComparison.Ordinal);
        Assert.True(Regex.IsMatch(actual, $"^{pattern}$", RegexOptions.Singleline), shown);
        Assert.False(parts.Skip(1).Any(absent => actual.Contains(absent, StringComparison.Ordinal)), shown);
    }
}
