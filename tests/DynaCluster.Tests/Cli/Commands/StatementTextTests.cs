using DynaCluster.Cli.Commands;

namespace DynaCluster.Tests.Cli.Commands;

public sealed class StatementTextTests
{
    [Theory]
    [InlineData("a;\nb;\n", "a;|b;")]
    [InlineData("a\n  b;\n\n;\nc", "a\n  b;|c")]
    [InlineData("x = 'it''s;\n';\ny", "x = 'it''s;\n';|y")]
    [InlineData("\n \n", "")]
    public async Task Statements_end_with_a_semicolon_outside_of_quotes(string input, string expected)
    {
        List<string> statements = [];
        await foreach (string one in StatementText.ReadAsync(
            new StringReader(input), TestContext.Current.CancellationToken))
        {
            statements.Add(one);
        }

        Assert.Equal(expected, string.Join('|', statements));
    }

    [Theory]
    [InlineData("SELEC *", 0, "  SELEC *\n  ^")]
    [InlineData("SELECT *\nFROM t\nWHERE", 17, "  WHERE\n   ^")]
    [InlineData("a\u001b[2J b", 99, "  a\uFFFD[2J b\n         ^")]
    public void A_mistake_is_shown_where_it_stands(string text, int at, string expected)
        => Assert.Equal(expected, StatementText.Point(text, at));
}
