using System.Text.RegularExpressions;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;

namespace DynaCluster.Conformance.Tests.PartiQl;

/// <summary>The statements of statements.txt have the answers that stand there.</summary>
public sealed partial class RecordedStatementTests(Target target) : ConformanceTest(target)
{
    private const string WellFormed = "Statement wasn't well formed, can't be processed: ";
    private const int PagesMax = 8;

    [GeneratedRegex(@"@(\(?)(\w+)")]
    private static partial Regex Place { get; }

    [Fact]
    public async Task Statements_have_the_answers_that_are_written_down()
    {
        StatementTables tables = new();
        await tables.FillAsync(this);
        List<string> differences = [];
        int count = 0;
        foreach (RecordedStatement one in RecordedStatement.ReadAll())
        {
            ExecuteStatementRequest request = new()
            {
                Statement = tables.Name(one.Text),
                ConsistentRead = one.IsConsistent,
                Limit = one.Limit,
                ReturnConsumedCapacity = ReturnConsumedCapacity.TOTAL,
                Parameters = one.Parameters,
            };
            string expected = Place.Replace(
                one.Answer.Replace("{WF}", WellFormed, StringComparison.Ordinal),
                match => PlaceOf(request.Statement, match));
            string answer = await AnswerAsync(request);
            count++;
            bool isFreeHit = Target.CacheSize is not null && !one.IsConsistent
                && answer == expected.Replace("(0.5)", "(0)", StringComparison.Ordinal);
            if (answer != expected && !isFreeHit)
            {
                differences.Add($"{one.Text}\n  expected {expected}\n  answered {answer}");
            }
        }

        Assert.True(count > 100);
        Assert.Empty(differences);
    }

    internal Task<string> MakeTableAsync(CreateTableRequest request) => CreateTableAsync(request);

    internal async Task WaitForIndexAsync(string table, string index, int count)
    {
        ScanRequest all = new() { TableName = table, IndexName = index };
        while ((await Client.ScanAsync(all, Token)).Count < count)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Token);
        }
    }

    internal Task FillAsync(string table, Dictionary<string, AttributeValue> item) => PutAsync(table, item);

    /// <summary>Keys and capacity of each page, or the error.</summary>
    private async Task<string> AnswerAsync(ExecuteStatementRequest request)
    {
        List<string> pages = [];
        do
        {
            ExecuteStatementResponse page;
            try
            {
                page = await Client.ExecuteStatementAsync(request, Token);
            }
            catch (AmazonDynamoDBException e)
            {
                return "! " + e.Message;
            }

            string keys = string.Join(", ", page.Items.Select(
                static item => (item.GetValueOrDefault("sk") ?? item["pk"]) is var key ? key.S ?? key.N : ""));
            pages.Add(FormattableString.Invariant($"{keys} ({page.ConsumedCapacity.CapacityUnits})").TrimStart());
            request.NextToken = page.NextToken;
        }
        while (request.NextToken is not null && pages.Count < PagesMax);
        return "= " + string.Join(" > ", pages);
    }

    /// <summary>Line, column and length of a word.</summary>
    private static string PlaceOf(string statement, Match word)
    {
        int at = statement.IndexOf(word.Value[1..], StringComparison.Ordinal) + word.Groups[1].Length;
        return FormattableString.Invariant($"1:{at + 1}:{word.Groups[2].Length}");
    }
}
