using System.Globalization;
using Amazon.DynamoDBv2.Model;

namespace DynaCluster.Conformance.Tests.PartiQl;

/// <summary>One condition in PartiQL and as an expression.</summary>
internal sealed class RandomCondition(Random random)
{
    /// <summary>Different values.</summary>
    private const int Numbers = 6;

    private static readonly string[] s_signs = ["=", "=", "=", "<>", "<", "<=", ">", ">="];

    /// <summary>Of the expression, which uses them all.</summary>
    public Dictionary<string, AttributeValue> Values { get; } = [];

    public (string Statement, string Expression) Next(int depth)
    {
        if (depth == 0 || random.Next(4) == 0)
        {
            return Comparison();
        }

        (string statement, string expression) = Next(depth - 1);
        if (random.Next(5) == 0)
        {
            return ($"NOT ({statement})", $"NOT ({expression})");
        }

        (string otherStatement, string otherExpression) = Next(depth - 1);
        string word = random.Next(2) == 0 ? "AND" : "OR";
        return ($"({statement}) {word} ({otherStatement})", $"({expression}) {word} ({otherExpression})");
    }

    private (string Statement, string Expression) Comparison()
    {
        string name = random.Next(8) switch { < 3 => "pk", < 6 => "sk", 6 => "n", _ => "s" };
        if (random.Next(8) == 0)
        {
            return ($"{name} IS NOT MISSING", $"attribute_exists({name})");
        }

        int number = random.Next(Numbers);
        (string one, string oneValue) = Value(name, number);
        string sign = name == "pk" ? "=" : s_signs[random.Next(s_signs.Length)];
        int form = random.Next(6);
        if (form > 1)
        {
            return form == 2 && name is "pk" or "s"
                ? ($"begins_with({name}, {one})", $"begins_with({name}, {oneValue})")
                : ($"{name} {sign} {one}", $"{name} {sign} {oneValue}");
        }

        (string other, string otherValue) = Value(name, random.Next(number, Numbers)); // BETWEEN wants it so
        return form == 0
            ? ($"{name} BETWEEN {one} AND {other}", $"{name} BETWEEN {oneValue} AND {otherValue}")
            : ($"{name} IN [{one}, {other}]", $"{name} IN ({oneValue}, {otherValue})");
    }

    private (string Literal, string Placeholder) Value(string name, int number)
    {
        string text = number.ToString(CultureInfo.InvariantCulture);
        string placeholder = string.Create(CultureInfo.InvariantCulture, $":v{Values.Count}");
        Values[placeholder] = name is "pk" or "s" ? TestItems.S(text) : TestItems.N(text);
        return (name is "pk" or "s" ? $"'{text}'" : text, placeholder);
    }
}
