using System.Net;
using System.Text;
using DynaCluster.Placement.Identity;
using DynaCluster.Protocol;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Router.Identity;

public sealed class SignatureTests : IDisposable
{
    private readonly GateBed _bed = new();

    public void Dispose() => _bed.Dispose();

    [Theory]
    [InlineData("AWS4-HMAC", "Basic", "MissingAuthenticationToken", "Request is missing Authentication Token")]
    [InlineData("Signature=", "Other=", "IncompleteSignature", "Authorization header requires 'Signature' parameter.")]
    [InlineData("SHA256", "SHA25", "IncompleteSignature", "Unsupported AWS 'algorithm': 'AWS4-HMAC-SHA25'")]
    [InlineData("/aws4_request", "", "IncompleteSignature", "Credential must have exactly 5")]
    [InlineData("host;", "", "InvalidSignature", "'Host' must be a 'SignedHeader'")]
    [InlineData("x-amz-date;", "", "InvalidSignature", "'X-Amz-Date' must be a 'SignedHeader'")]
    [InlineData("aws4_request", "aws5", "InvalidSignature", "Credential should be scoped with a valid terminator")]
    [InlineData("/2023", "/2022", "InvalidSignature", "Date in Credential scope does not match")]
    [InlineData("=DYNA", "=AKIA", "UnrecognizedClient", "The security token included in the request is invalid.")]
    [InlineData("Signature=", "Signature=00", "InvalidSignature", "The request signature we calculated does not")]
    public async Task A_wrong_header_gets_the_error_of_the_service(string part, string other, string error, string text)
    {
        HttpRequest request = _bed.Request(_bed.Writer);
        request.Headers.Authorization = request.Headers.Authorization.ToString().Replace(part, other);
        await AssertRefusedAsync(request, text, error);
    }

    [Fact]
    public Task A_wrong_secret_is_refused()
        => AssertRefusedAsync(_bed.Request(_bed.Writer with { Secret = _bed.Reader.Secret }), "The request signature");

    [Fact]
    public Task A_changed_body_is_refused()
    {
        HttpRequest request = _bed.Request(_bed.Writer, body: """{"Limit":1}""");
        request.Body = new MemoryStream("""{"Limit":2}"""u8.ToArray());
        return AssertRefusedAsync(request, "The request signature");
    }

    [Fact]
    public async Task A_signature_counts_for_fifteen_minutes_before_and_after_its_time()
    {
        HttpRequest[] same = [.. Enumerable.Range(0, 3).Select(_ => _bed.Request(_bed.Writer))];
        _bed.Time.Advance(TimeSpan.FromSeconds(899));
        Assert.Equal(200, (await _bed.SendAsync(same[0])).Status);
        _bed.Time.Advance(TimeSpan.FromSeconds(2));
        await AssertRefusedAsync(
            same[1],
            "Signature expired: 20231114T221320Z is now earlier than 20231114T221321Z (20231114T222821Z - 15 min.)");
        same[2].Headers["x-amz-date"] = "20231114T224322Z";
        await AssertRefusedAsync(same[2], "Signature not yet current");
    }

    [Theory]
    [InlineData("20231114T221000Z", "60", "InvalidSignature", "Signature expired")]
    [InlineData("20231114T000000Z", "604800", "InvalidSignature", "The request signature")]
    [InlineData("20231114T221320Z", "604801", "IncompleteSignature", "X-Amz-Expires")]
    [InlineData("", "60", "IncompleteSignature", "AWS query-string parameters must include 'X-Amz-Date'.")]
    public Task A_query_says_how_long_it_counts(string time, string seconds, string error, string text)
    {
        HttpRequest request = _bed.Request(null);
        request.QueryString = new QueryString(
            $"?X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Date={time}&X-Amz-Expires={seconds}&X-Amz-Signature=00"
            + $"&X-Amz-Credential={_bed.Writer.KeyId}/20231114/us-east-1/dynamodb/aws4_request"
            + "&X-Amz-SignedHeaders=host;x-amz-target");
        return AssertRefusedAsync(request, text, error);
    }

    [Fact]
    public Task Both_forms_at_once_are_refused()
    {
        HttpRequest request = _bed.Request(_bed.Writer);
        request.QueryString = new QueryString("?X-Amz-Algorithm=AWS4-HMAC-SHA256");
        return AssertRefusedAsync(request, "Found both");
    }

    [Theory]
    [InlineData("ListTables", "{", "SerializationException")]
    [InlineData("Nothing", "{}", "UnknownOperationException")]
    [InlineData("ListTables", """{"Limit":"a"}""", "MissingAuthenticationTokenException")]
    public async Task The_signature_is_judged_between_target_and_types(string operation, string body, string error)
        => Assert.Equal(error, (await _bed.SendAsync(_bed.Request(null, operation, body))).Error);

    [Theory]
    [InlineData(AuthMode.Off, 403)]
    [InlineData(AuthMode.Observe, 403)]
    [InlineData(AuthMode.On, 200)]
    public async Task HazardS01_A_foreign_page_may_call_only_where_credentials_are_asked_for(AuthMode mode, int status)
    {
        using GateBed bed = new(mode);
        HttpRequest request = bed.Request(bed.Writer);
        request.Headers.Origin = "https://page.example";
        Assert.Equal(status, (await bed.SendAsync(request)).Status);
    }

    [Theory]
    [InlineData("GetItem", "The request signature")]
    [InlineData("", "'X-Amz-Target' must be a 'SignedHeader'")]
    public Task HazardS04_A_request_does_not_become_another_operation(string signedAs, string text)
    {
        HttpRequest request = _bed.Request(_bed.Writer, signedAs);
        request.Headers["X-Amz-Target"] = "DynamoDB_20120810.DeleteItem";
        return AssertRefusedAsync(request, text);
    }

    [Theory]
    [InlineData(10_000_000L)]
    [InlineData(null)]
    public async Task HazardS09_A_stranger_is_refused_before_a_large_body_is_read(long? length)
    {
        HttpRequest request = _bed.Request(_bed.Writer with { KeyId = "OTHER" });
        (request.ContentLength, request.Headers.Expect) = (length, "100-continue");
        request.Headers.TransferEncoding = length is null ? "chunked" : null;
        await AssertRefusedAsync(request, "The security token", "UnrecognizedClient");
        Assert.Equal(0, request.Body.Position);
    }

    [Theory]
    [InlineData("eu-west-1/dynamodb", "Credential should be scoped to a valid region, not 'eu-west-1'. ")]
    [InlineData("us-east-1/dynacluster", "Credential should be scoped to correct service: 'dynamodb'. ")]
    public Task HazardS14_A_signature_counts_in_one_region_for_one_service(string scope, string text)
        => AssertRefusedAsync(_bed.Request(_bed.Writer, scope: scope), text);

    [Fact]
    public async Task HazardS15_A_request_has_nothing_of_the_caller_before_it()
    {
        Assert.Equal(200, (await _bed.SendAsync(_bed.Request(_bed.State.Operator))).Status);
        await AssertRefusedAsync(_bed.Request(null), "Request is missing", "MissingAuthenticationToken");
        await AssertRefusedAsync(_bed.Request(_bed.Reader, "DeleteTable"), "User: ", "AccessDenied");
    }

    [Fact]
    public async Task Observe_serves_all_and_tells_whom_on_would_refuse()
    {
        using GateBed bed = new(AuthMode.Observe);
        HttpRequest[] requests = [bed.Request(bed.Writer), bed.Request(_bed.Writer), bed.Request(_bed.Writer)];
        Assert.All(await Task.WhenAll(requests.Select(bed.SendAsync)), static one => Assert.Equal(200, one.Status));
        RefusedCaller told = Assert.Single(bed.State.Refusals.Read());
        Assert.Equal(
            ("192.0.2.7", _bed.Writer.KeyId, "unknown or disabled key", 2),
            (told.Address, told.KeyId, told.Reason, told.Count));
    }

    [Theory]
    [InlineData("wJalrXUtnFEMIK7M", "wJal...")]
    [InlineData("wJalrXUtnFEMIK7MDENG", "wJal...")]
    [InlineData("wJalrXUtnFEMIK7MDENGbPxRfiCYEXAMPLEKEY12", "wJal...")]
    [InlineData("wJalrXUt/nFEMIK7MDENG", "wJal...")]
    [InlineData("AKIAIOSFODNN7EXAMPLE", "AKIAIOSFODNN7EXAMPLE")]
    public async Task An_unknown_key_id_that_could_be_a_secret_is_reported_shortened(string sent, string reported)
    {
        using GateBed bed = new();
        Assert.Equal(400, (await bed.SendAsync(bed.Request(bed.Writer with { KeyId = sent }))).Status);
        Assert.Equal(reported, Assert.Single(bed.State.Refusals.Read()).KeyId);
    }

    [Theory]
    [InlineData(true, "192.0.2.7", 400)]
    [InlineData(true, "127.0.0.1", 200)]
    [InlineData(false, "192.0.2.7", 200)]
    public async Task HazardR49_The_operator_key_of_an_encrypted_node_counts_only_on_its_machine(
        bool isEncrypted, string address, int status)
    {
        using GateBed bed = new(isEncrypted: isEncrypted);
        HttpRequest request = bed.Request(bed.State.Operator);
        request.HttpContext.Connection.RemoteIpAddress = IPAddress.Parse(address);
        Assert.Equal(status, (await bed.SendAsync(request)).Status);
    }

    [Fact]
    public async Task Without_credentials_everybody_is_the_root()
    {
        using GateBed bed = new(AuthMode.Off);
        HttpRequest request = bed.Request(null, "", "Action=GetCallerIdentity&Version=2011-06-15");
        request.ContentType = "application/x-www-form-urlencoded; charset=utf-8";
        Assert.Contains("<Arn>arn:aws:iam::000000000000:root</Arn>", (await bed.SendAsync(request)).Text);
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public async Task No_broken_header_gets_in_or_a_server_error_or_unbounded_room_in_the_report()
    {
        Random random = new(1);
        string[] pieces = ["", "/", ";", ",", " ", "=", "é", "9999", "0001", "Credential=", "SignedHeaders=", "\t"];
        for (int i = 0; i < 20_000; i++)
        {
            HttpRequest request = _bed.Request(_bed.Writer with { Secret = "another" });
            string name = random.Next(4) == 0 ? "x-amz-date" : "authorization";
            StringBuilder text = new(request.Headers[name]);
            for (int change = random.Next(1, 4); change > 0; change--)
            {
                int at = random.Next(text.Length);
                text.Remove(at, Math.Min(random.Next(6), text.Length - at)).Insert(at, random.GetItems(pieces, 1)[0]);
            }

            request.Headers[name] = text.ToString();
            // Broken key ids are shortened, so their number alone would not reliably exceed the report's bound.
            request.HttpContext.Connection.RemoteIpAddress = new IPAddress([10, 0, (byte)(i / 256), (byte)(i % 256)]);
            Assert.True((await _bed.SendAsync(request)).Status == 400, text.ToString());
        }

        Assert.Equal(RefusalTally.RefusedCallersMax, _bed.State.Refusals.Read().Length);
    }

    private async Task AssertRefusedAsync(HttpRequest request, string text, string error = "InvalidSignature")
    {
        Assert.Equal(200, (await _bed.SendAsync(_bed.Request(_bed.Writer))).Status); // its signer is remembered
        DoorAnswer answer = await _bed.SendAsync(request);
        Assert.Equal((400, error + "Exception"), (answer.Status, answer.Error));
        Assert.StartsWith(text, answer.Message);
    }
}
