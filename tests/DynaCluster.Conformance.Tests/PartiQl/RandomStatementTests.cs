using System.Globalization;
using Amazon.DynamoDBv2.Model;

namespace DynaCluster.Conformance.Tests.PartiQl;

/// <summary>Statements that nobody has thought of.</summary>
public sealed class RandomStatementTests(Target target) : ConformanceTest(target)
{
    private const int Conditions = 1500;

    [Fact(Explicit = true)]
    public async Task A_statement_finds_what_an_expression_finds()
    {
        string table = await CreateTableAsync(sortType: "N");
        Random random = new(20);
        for (int i = 0; i < 60; i++)
        {
            Dictionary<string, AttributeValue> item = TestItems.Key(Text(random.Next(6)), random.Next(6));
            if (random.Next(3) > 0)
            {
                item["n"] = TestItems.N(random.Next(6));
                item["s"] = TestItems.S(Text(random.Next(6)));
            }

            await PutAsync(table, item);
        }

        for (int i = 0; i < Conditions; i++)
        {
            RandomCondition condition = new(random);
            (string statement, string expression) = condition.Next(random.Next(4));
            string found = await SelectAsync($"SELECT * FROM \"{table}\" WHERE {statement}", random.Next(-8, 8));
            ScanResponse expected = await Client.ScanAsync(
                new ScanRequest
                {
                    TableName = table,
                    FilterExpression = expression,
                    ExpressionAttributeValues = condition.Values.Count > 0 ? condition.Values : null,
                    ConsistentRead = true,
                },
                Token);
            Assert.True(found == Sorted(expected.Items), statement);
        }
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Sorted(IEnumerable<Dictionary<string, AttributeValue>> items)
        => string.Join('\n', items.Select(TestItems.Text).Order(StringComparer.Ordinal));

    /// <param name="limit">Not positive: none.</param>
    private async Task<string> SelectAsync(string statement, int limit)
    {
        ExecuteStatementRequest request = new()
        {
            Statement = statement,
            ConsistentRead = true,
            Limit = limit > 0 ? limit : null,
        };
        List<Dictionary<string, AttributeValue>> items = [];
        do
        {
            ExecuteStatementResponse page = await Client.ExecuteStatementAsync(request, Token);
            items.AddRange(page.Items);
            request.NextToken = page.NextToken;
        }
        while (request.NextToken is not null);
        return Sorted(items);
    }
}
