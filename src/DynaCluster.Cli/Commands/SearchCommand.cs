using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using DynaCluster.Cli.Views;
using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Files.Json;
using DynaCluster.Model;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna search: prints the items of a vector index that are most similar to a vector.</summary>
internal sealed class SearchCommand(CliContext context)
{
    private const int DefaultTop = 10;

    private readonly Argument<string> _table = new("TABLE") { Description = "The name of the table." };
    private readonly Argument<string> _index = new("INDEX") { Description = "The name of its vector index." };

    private readonly Argument<string?> _vector = new("VECTOR")
    {
        Description = "A JSON array of numbers, such as `[0.1, 0.7, 0]`. Default: read it from standard input.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<int?> _top = Arguments.Number(
        "--top", "N", $"Show the N most similar items. Default: {DefaultTop}.", 1, Limits.SearchResultsMax);

    private readonly Option<string[]> _equal = new("--equal")
    {
        Description = "Search only the items with this value in an attribute of the search schema. It is required for "
            + "the HASH attribute, and can be repeated. Give binary values in Base64.",
        HelpName = "NAME=VALUE",
    };

    private readonly Option<bool> _json =
        Arguments.Flag("--json", "Print one line of JSON for each result, with its score and its item.");

    public Command Create()
    {
        ClusterConnector connector = new(context);
        Command command = new("search", "Show the items of a vector index that are most similar to a vector.")
        {
            _table, _index, _vector, _top, _equal, _json,
        };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            SearchVectorsRequest request = new()
            {
                TableName = parsed.GetRequiredValue(_table),
                IndexName = parsed.GetRequiredValue(_index),
                SearchVector = { ParseVector(parsed.GetValue(_vector) ?? await Console.In.ReadToEndAsync(token)) },
                TopK = parsed.GetValue(_top) ?? DefaultTop,
            };
            await using DynaClient client = await connector.ConnectAsync(parsed, token);
            try
            {
                if (parsed.GetValue(_equal) is [_, ..] conditions)
                {
                    AddConditions(request, conditions, await client.DescribeTableAsync(request.TableName, token));
                }

                Print((await client.SearchVectorsAsync(request, token)).SearchResults, parsed.GetValue(_json));
                return CliExitCodes.Done;
            }
            catch (DynaException e) when (e is ValidationException or ResourceNotFoundException)
            {
                throw new CliException(
                    $"{e.Message.TrimEnd('.')}. `dyna table describe {ShellWord.Of(request.TableName)}` shows the "
                        + "table's vector indexes, which must be ACTIVE, and the attributes for --equal.",
                    e);
            }
        });
        return command;
    }

    private static float[] ParseVector(string text)
    {
        try
        {
            return [.. JsonElement.Parse(text).EnumerateArray().Select(static element => element.GetSingle())];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            throw new CliException("The vector must be a JSON array of numbers, such as [0.1, 0.7, 0].", e);
        }
    }

    private static void AddConditions(SearchVectorsRequest request, string[] conditions, TableDescription table)
    {
        foreach ((int at, string condition) in conditions.Index())
        {
            if (condition.Split('=', 2) is not [{ Length: > 0 } name, var text])
            {
                throw new CliException("--equal takes NAME=VALUE, for example --equal category=shoes.");
            }

            request.ExpressionAttributeNames[$"#n{at}"] = name;
            request.ExpressionAttributeValues[$":v{at}"] = ValueText.OfKey(table, name, text);
        }

        request.SearchConditionExpression = string.Join(" AND ", conditions.Select((_, at) => $"#n{at} = :v{at}"));
    }

    private void Print(IReadOnlyList<SearchResultItem> results, bool isJson)
    {
        static string ScoreOf(SearchResultItem result) => ((float)result.Score).ToString(CultureInfo.InvariantCulture);
        if (isJson)
        {
            foreach (SearchResultItem result in results)
            {
                context.WriteLine($"{{\"score\":{ScoreOf(result)},\"item\":{ItemJson.Of(result.Item)}}}");
            }

            return;
        }

        const string ScoreColumn = "(score)";
        TableItemView view = new(context.Console, writes: false) { Keys = [ScoreColumn] };
        view.Write([.. results.Select(static result => new AttributeMap(result.Item)
        {
            [ScoreColumn] = new AttributeValue { N = ScoreOf(result) },
        })]);
        view.End();
    }
}
