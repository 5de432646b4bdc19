using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace DynaCluster.Conformance.Tests.Differential;

/// <summary>Random requests, good and bad, are answered as a plain model of DynamoDB answers them. The model was
/// written from the documentation, without the product's code.</summary>
/// <remarks>DYNA_DIFFERENTIAL sets the number of requests, DYNA_DIFFERENTIAL_SEED the first seed.</remarks>
public sealed class DifferentialTests(Target target) : ConformanceTest(target)
{
    private const int Tables = 8; // at once, each with requests one after another

    [Fact(Explicit = true)]
    public async Task Answers_are_those_of_the_plain_model()
    {
        int requests = Setting("DYNA_DIFFERENTIAL", 16_000);
        int seed = Setting("DYNA_DIFFERENTIAL_SEED", 1);
        string[] found = await Task.WhenAll(
            Enumerable.Range(seed, Tables).Select(one => RunAsync(one, requests / Tables)));
        Assert.True(found.All(one => one.Length == 0), string.Join('\n', found));
    }

    private static int Setting(string name, int otherwise)
        => Environment.GetEnvironmentVariable(name) is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : otherwise;

    /// <returns>The first disagreement, or nothing.</returns>
    private async Task<string> RunAsync(int seed, int requests)
    {
        string name = await CreateTableAsync("S", "N");
        RequestMaker maker = new(new Random(seed), name);
        PlainTable table = new();
        for (int i = 0; i < requests; i++)
        {
            PlainRequest request = maker.Next();
            PlainAnswer expected = request.Expected(table);
            PlainAnswer answer = await AnswerAsync(request, name);
            if (answer != expected)
            {
                return $"seed {seed}, request {i}: {request.Operation} {request.Body}\n"
                    + $"expected {expected}\nanswer   {answer}";
            }
        }

        return "";
    }

    /// <summary>All pages of the answer together.</summary>
    private async Task<PlainAnswer> AnswerAsync(PlainRequest request, string table)
    {
        List<string> items = [];
        string body = request.Body;
        while (true)
        {
            using ByteArrayContent content = new(Encoding.UTF8.GetBytes(body));
            content.Headers.ContentType = new MediaTypeHeaderValue("application/x-amz-json-1.0");
            content.Headers.Add("X-Amz-Target", $"DynamoDB_20120810.{request.Operation}");
            using HttpResponseMessage response = await Target.Http.PostAsync(new Uri(Target.Endpoint), content, Token);
            JsonElement answer = JsonSerializer.Deserialize<JsonElement>(
                await response.Content.ReadAsByteArrayAsync(Token));
            string error = answer.TryGetProperty("__type", out JsonElement type) ? type.GetString()!.Split('#')[1] : "";
            Assert.Equal(error.Length == 0 ? 200 : 400, (int)response.StatusCode);
            foreach (string member in (string[])["Item", "Attributes"])
            {
                if (answer.TryGetProperty(member, out JsonElement item))
                {
                    return new PlainAnswer(error, PlainValue.ItemJson(PlainValue.ParseItem(item)));
                }
            }

            if (answer.TryGetProperty("Responses", out JsonElement found))
            {
                answer = JsonSerializer.SerializeToElement(new { Items = found.GetProperty(table) });
            }

            if (!answer.TryGetProperty("Items", out JsonElement page))
            {
                return new PlainAnswer(error);
            }

            items.AddRange(page.EnumerateArray().Select(item => PlainValue.ItemJson(PlainValue.ParseItem(item))));
            if (!answer.TryGetProperty("LastEvaluatedKey", out JsonElement last))
            {
                return new PlainAnswer(error, string.Join('\n',
                    request.Operation == "Query" ? items : [.. items.Order(StringComparer.Ordinal)]));
            }

            body = $"{request.Body[..^1]},\"ExclusiveStartKey\":{last.GetRawText()}}}";
        }
    }
}
