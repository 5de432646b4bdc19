using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Amazon.DynamoDBv2.Model;

namespace DynaCluster.Conformance.Tests.Http;

/// <summary>What only raw HTTP shows: headers, statuses, error bodies.</summary>
public sealed partial class WireTests(Target target) : ConformanceTest(target)
{
    private const string JsonType = "application/x-amz-json-1.0";

    [GeneratedRegex("^[0-9A-V]{52}$")]
    private static partial Regex RequestId { get; }

    [Fact]
    public async Task Answers_carry_type_request_id_and_checksum()
    {
        using HttpResponseMessage answer = await CallAsync("ListTables", "{}");
        byte[] body = await answer.Content.ReadAsByteArrayAsync(Token);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal(JsonType, answer.Content.Headers.ContentType?.ToString());
        Assert.Matches(RequestId, Assert.Single(answer.Headers.GetValues("x-amzn-RequestId")));
        Assert.Equal(Crc32(body).ToString(System.Globalization.CultureInfo.InvariantCulture),
            Assert.Single(answer.Headers.GetValues("x-amz-crc32")));
        Assert.Equal("Server", Assert.Single(answer.Headers.GetValues("Server")));
    }

    [Fact]
    public async Task Errors_carry_the_checksum_of_their_body()
    {
        using HttpResponseMessage answer = await CallAsync("DescribeTable", """{"TableName":"no-such-table"}""");
        byte[] body = await answer.Content.ReadAsByteArrayAsync(Token);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Equal(Crc32(body).ToString(System.Globalization.CultureInfo.InvariantCulture),
            Assert.Single(answer.Headers.GetValues("x-amz-crc32")));
    }

    [Theory]
    [InlineData("DescribeTable", """{"TableName":"no-such-table"}""",
        "com.amazonaws.dynamodb.v20120810#ResourceNotFoundException")]
    [InlineData("DescribeTable", """{"TableName":"a"}""", "com.amazon.coral.validate#ValidationException")]
    [InlineData("DescribeTable", """{"TableName":5}""", "com.amazon.coral.service#SerializationException")]
    [InlineData("DescribeTable", """{"TableName":""", "com.amazon.coral.service#SerializationException")]
    [InlineData("PutItem", """{"TableName":"no-such-table","Item":{"a":{"S":5}}}""",
        "com.amazon.coral.service#SerializationException")]
    [InlineData("NoSuchOperation", "{}", "com.amazon.coral.service#UnknownOperationException")]
    public async Task Errors_have_their_type_with_its_namespace(string operation, string body, string type)
    {
        using HttpResponseMessage answer = await CallAsync(operation, body);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        JsonElement error = JsonSerializer.Deserialize<JsonElement>(await answer.Content.ReadAsStringAsync(Token));
        Assert.Equal(type, error.GetProperty("__type").GetString());
    }

    [Fact]
    public async Task A_body_above_16_MiB_is_too_large()
    {
        using HttpResponseMessage answer = await CallAsync("PutItem", new string(' ', 16 * 1024 * 1024 + 1));
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, answer.StatusCode);
    }

    [Fact]
    public async Task Another_content_type_is_an_unknown_operation()
    {
        using HttpRequestMessage request = Request("ListTables", "{}");
        request.Content!.Headers.ContentType = new MediaTypeHeaderValue("text/plain");
        using HttpResponseMessage answer = await Target.Http.SendAsync(request, Token);
        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        Assert.Equal("<UnknownOperationException/>", (await answer.Content.ReadAsStringAsync(Token)).TrimEnd());
    }

    [Fact]
    public async Task GET_answers_healthy()
    {
        using HttpResponseMessage answer = await Target.Http.GetAsync(new Uri(Target.Endpoint), Token);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        string body = await answer.Content.ReadAsStringAsync(Token);
        Assert.StartsWith("healthy: dynamodb.", body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task GET_of_another_path_is_not_found()
    {
        using HttpResponseMessage answer = await Target.Http.GetAsync(new Uri(Target.Endpoint + "/anything"), Token);
        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
    }

    [Fact]
    public async Task A_request_for_another_service_gets_a_JSON_error_that_names_it()
    {
        using HttpRequestMessage request = new(HttpMethod.Post, Target.Endpoint)
        {
            Content = new StringContent("{}", new MediaTypeHeaderValue("application/x-amz-json-1.1")),
            Headers = { { "X-Amz-Target", "TrentService.ListKeys" } },
        };
        using HttpResponseMessage answer = await Target.Http.SendAsync(request, Token);
        JsonElement error = JsonSerializer.Deserialize<JsonElement>(await answer.Content.ReadAsStringAsync(Token));
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.StartsWith("The service TrentService is not supported", error.GetProperty("message").GetString());
    }

    [Fact]
    public async Task Requests_without_credentials_pass()
    {
        using HttpResponseMessage answer = await CallAsync("ListTables", "{}");
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }

    [Fact]
    public async Task What_is_not_there_yet_is_refused_by_name_and_makes_nothing()
    {
        string table = NewTableName();
        using HttpResponseMessage answer = await CallAsync("CreateTable", $$$"""
            {"TableName":"{{{table}}}","BillingMode":"PAY_PER_REQUEST",
             "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}],
             "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
             "GlobalTableSourceArn":"arn"}
            """);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Contains("GlobalTableSourceArn", await answer.Content.ReadAsStringAsync(Token));
        await Assert.ThrowsAsync<ResourceNotFoundException>(() => Client.DescribeTableAsync(table, Token));
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    public async Task A_compressed_request_is_read(string coding)
    {
        using MemoryStream compressed = new();
        using (Stream stream = coding == "gzip"
            ? new GZipStream(compressed, CompressionMode.Compress, leaveOpen: true)
            : new ZLibStream(compressed, CompressionMode.Compress, leaveOpen: true))
        {
            stream.Write("{\"Limit\":101}"u8);
        }

        using HttpRequestMessage request = Request("ListTables", "");
        request.Content = new ByteArrayContent(compressed.ToArray());
        request.Content.Headers.ContentType = new("application/x-amz-json-1.0");
        request.Content.Headers.ContentEncoding.Add(coding);
        using HttpResponseMessage answer = await Target.Http.SendAsync(request, Token);
        Assert.Contains(
            "less than or equal to 100", await answer.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_only_says_that_it_is_compressed_is_refused()
    {
        using HttpRequestMessage request = Request("ListTables", "{}");
        request.Content!.Headers.ContentEncoding.Add("gzip"); // it has one
        using HttpResponseMessage answer = await Target.Http.SendAsync(request, Token);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Contains(
            "SerializationException", await answer.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_answer_is_compressed_for_those_who_ask()
    {
        string table = await CreateTableAsync();
        await PutAsync(table, new() { ["pk"] = new("k"), ["text"] = new(new string('a', 5000)) });
        string body = $$$"""{"TableName":"{{{table}}}","Key":{"pk":{"S":"k"} } }""";
        using HttpRequestMessage request = Request("GetItem", body);
        request.Headers.AcceptEncoding.ParseAdd("deflate;q=0.5, gzip");
        using HttpResponseMessage answer = await Target.Http.SendAsync(request, Token);
        Assert.Equal(["gzip"], answer.Content.Headers.ContentEncoding);
        using GZipStream stream = new(await answer.Content.ReadAsStreamAsync(Token), CompressionMode.Decompress);
        using System.IO.StreamReader reader = new(stream);
        Assert.Contains(new string('a', 5000), await reader.ReadToEndAsync(Token), StringComparison.Ordinal);
        using HttpResponseMessage plain = await CallAsync("GetItem", body);
        Assert.Empty(plain.Content.Headers.ContentEncoding);
    }

    [Fact]
    public async Task Members_that_nobody_knows_are_passed_over()
    {
        using HttpResponseMessage answer = await CallAsync("ListTables", """{"NoSuchMember":{"a":[1,2,{}]}}""");
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }

    private async Task<HttpResponseMessage> CallAsync(string operation, string body)
    {
        using HttpRequestMessage request = Request(operation, body);
        return await Target.Http.SendAsync(request, Token);
    }

    private HttpRequestMessage Request(string operation, string body)
    {
        HttpRequestMessage request = new(HttpMethod.Post, Target.Endpoint)
        {
            Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body)),
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue(JsonType);
        request.Headers.Add("X-Amz-Target", "DynamoDB_20120810." + operation);
        return request;
    }

    /// <summary>The checksum of zip and gzip, bit by bit: the tests do not trust the product's own.</summary>
    private static uint Crc32(byte[] bytes)
    {
        uint crc = uint.MaxValue;
        foreach (byte next in bytes)
        {
            crc ^= next;
            for (int bit = 0; bit < 8; bit++)
            {
                crc = (crc & 1) != 0 ? (crc >> 1) ^ 0xEDB88320 : crc >> 1;
            }
        }

        return ~crc;
    }
}
