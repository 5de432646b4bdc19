using System.Globalization;
using System.Text;
using DynaCluster.Expressions;
using DynaCluster.Model.Items;

namespace DynaCluster.Tests.Expressions.Evaluation;

/// <summary>Expressions that name many of the attributes of an item that has very many: 57,000 fit into one.</summary>
public sealed class WideItemTests
{
    private const int Attributes = 57_000;
    private const int Names = 150;

    /// <summary>It would be as many as there are names if each one were looked for from the start.</summary>
    private const int TimesOneNameMax = 40;

    private static readonly string s_names = "{"
        + string.Join(',', Enumerable.Range(0, Names).Select(static i => $"\"#{i}\":\"{Name(Attributes - i)}\""))
        + "}";

    [Theory]
    [InlineData("")]
    [InlineData("wide.")]
    public void A_condition_costs_one_pass_over_the_item_however_many_names_it_has(string map)
    {
        byte[] item = Wide(nested: map.Length > 0);
        long one = Fastest(Condition(1), item);
        Assert.InRange(Fastest(Condition(Names), item), 0, TimesOneNameMax * one);

        byte[] Condition(int names) => new ExpressionRequest("""{":a":"x"}""", s_names)
            .Condition(string.Join(" OR ", Enumerable.Range(0, names).Select(i => $"{map}#{i}=:a")))
            .Value;
    }

    [Fact]
    public void An_update_finds_and_changes_the_attributes_that_it_names()
    {
        string actions = string.Join(',', Enumerable.Range(0, Names - 1).Select(static i => $"#{i}=#{i + 1}"));
        byte[] plan = new ExpressionRequest("", s_names).Update($"SET {actions} REMOVE #{Names - 1}").Value;
        using ItemWriter writer = new();
        Assert.Null(UpdateEvaluator.Apply(plan, new MapView(Wide(nested: false)), default, writer));
        Assert.Equal(Attributes - 1, new MapView(writer.Written).Count);
    }

    private static string Name(int i) => i.ToString("x5", CultureInfo.InvariantCulture);

    private static byte[] Wide(bool nested)
    {
        using ItemWriter writer = new();
        writer.BeginMap();
        if (nested)
        {
            writer.Name("wide"u8);
            writer.BeginMap();
        }

        for (int i = 1; i <= Attributes; i++)
        {
            writer.Name(Encoding.UTF8.GetBytes(Name(i)));
            writer.Null();
        }

        if (nested)
        {
            writer.EndMap();
        }

        writer.EndMap();
        return writer.ToArray();
    }

    // The fastest of several runs says what it costs, also on a busy machine.
    private static long Fastest(byte[] condition, byte[] item)
    {
        long fastest = long.MaxValue;
        for (int i = 0; i < 20; i++)
        {
            long begun = TimeProvider.System.GetTimestamp();
            Assert.False(ConditionEvaluator.Evaluate(condition, new MapView(item)));
            fastest = Math.Min(fastest, TimeProvider.System.GetTimestamp() - begun);
        }

        return fastest;
    }
}
