using System.CommandLine;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Commands;

/// <summary>The options that select the items and attributes of an export. Their values are those of the AWS CLI.
/// </summary>
internal sealed class FilterOptions
{
    private readonly Option<string?> _keys = Arguments.Text(
        "--key-condition", "EXPRESSION", "Export only one partition key, as in Query: 'artist = :a'.");

    private readonly Option<string?> _filter = Arguments.Text(
        "--filter", "EXPRESSION", "Export only the items for which this filter expression is true.");

    private readonly Option<string?> _projection = Arguments.Text(
        "--projection", "EXPRESSION", "Export only these attributes. Include the keys if you want to import the file.");

    private readonly Option<string?> _names = Arguments.Text(
        "--names", "JSON", """The attribute names of the expressions: '{"#y": "year"}'.""");

    private readonly Option<string?> _values = Arguments.Text(
        "--values", "JSON", """The values of the expressions in DynamoDB JSON: '{":a": {"S": "Nina Simone"}}'.""");

    public void AddTo(Command command)
    {
        Array.ForEach<Option>([_keys, _filter, _projection, _names, _values], command.Add);
        Arguments.Require(
            command, has => has(_keys) || has(_filter) || has(_projection) || !(has(_names) || has(_values)),
            "--names and --values need --key-condition, --filter or --projection.");
    }

    /// <returns>Null if everything is to be exported.</returns>
    public FilterSpecification? Read(ParseResult parsed)
    {
        FilterSpecification filter = new();
        Set(_keys, text => filter.KeyConditionExpression = text);
        Set(_filter, text => filter.FilterExpression = text);
        Set(_projection, text => filter.ProjectionExpression = text);
        Set(_names, text => ValueText.AddStrings(filter.ExpressionAttributeNames, text));
        Set(_values, text => ValueText.AddTyped(filter.ExpressionAttributeValues, text));
        return filter.CalculateSize() == 0 ? null : filter;

        void Set(Option<string?> option, Action<string> set)
        {
            if (parsed.GetValue(option) is { } text)
            {
                ValueText.Read(option, () => set(text));
            }
        }
    }
}
