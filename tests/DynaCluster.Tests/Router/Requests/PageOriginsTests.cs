using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace DynaCluster.Tests.Router.Requests;

/// <summary>Browsers let every page call this machine; the door does not.</summary>
public sealed class PageOriginsTests
{
    private readonly RouterHost _host = new(new RouterOptions
    {
        Origins = new PageOrigins(["https://app.example.com", "http://app.example.com:8080"]),
    });

    [Theory]
    [InlineData("file://", "file://", true)]
    [InlineData("file://", "null", false)]
    [InlineData("file://", "file:///etc", false)]
    [InlineData("https://app.example.com", "file://", false)]
    [InlineData(PageOrigins.Any, "https://page.example", true)]
    public void Desktop_applications_and_all_pages_are_allowed_only_by_name(string named, string origin, bool isAllowed)
        => Assert.Equal(isAllowed, new PageOrigins([named]).Allow(origin));

    [Theory]
    [InlineData("http://localhost")]
    [InlineData("http://localhost:3000")]
    [InlineData("https://localhost:8443")]
    [InlineData("http://127.0.0.1:5173")]
    [InlineData("http://127.8.9.10")]
    [InlineData("http://[::1]:3000")]
    [InlineData("https://app.example.com")]
    [InlineData("http://app.example.com:8080")]
    public async Task Pages_of_this_machine_and_named_ones_may_call(string origin)
        => Assert.Equal(200, (await CallAsync(origin)).Status);

    [Theory]
    [InlineData("null")]
    [InlineData("")]
    [InlineData("https://page.example")]
    [InlineData("http://page.example:8000")]
    [InlineData("http://localhost.page.example")]
    [InlineData("http://127.0.0.1.page.example")]
    [InlineData("http://loopback")]
    [InlineData("http://0.0.0.0:8000")]
    [InlineData("http://192.168.1.2:8000")]
    [InlineData("http://app.example.com")]
    [InlineData("https://app.example.com:8080")]
    [InlineData("https://more.app.example.com")]
    [InlineData("http://localhost, https://page.example")]
    [InlineData("file://")]
    public async Task HazardS01_Every_other_page_is_refused_before_its_body_is_read(string origin)
    {
        DoorAnswer answer = await CallAsync(origin, new UnreadableStream());
        Assert.Equal(
            (403, "AccessDeniedException", "", "close"),
            (answer.Status, answer.Error, answer.Headers.AccessControlAllowOrigin.ToString(),
                answer.Headers.Connection.ToString()));
    }

    [Fact]
    public async Task Several_origins_are_none()
        => Assert.Equal(403, (await CallAsync(new(["http://localhost", "http://localhost"]))).Status);

    [Fact]
    public async Task A_browser_that_asks_before_the_call_of_another_page_gets_no_permission()
    {
        DoorAnswer answer = await _host.SendAsync(request =>
        {
            request.Method = "OPTIONS";
            request.Headers.Origin = "https://page.example";
            request.Headers.AccessControlRequestMethod = "POST";
        });
        Assert.Equal(
            (403, "", ""),
            (answer.Status, answer.Headers.AccessControlAllowOrigin.ToString(),
                answer.Headers.AccessControlAllowMethods.ToString()));
    }

    [Theory]
    [InlineData("https://App.Example.com/", "https://app.example.com")]
    [InlineData("https://app.example.com:443", "https://app.example.com")]
    [InlineData("http://app.example.com:443", "http://app.example.com:443")]
    [InlineData("https://b\u00fccher.example", "https://xn--bcher-kva.example")]
    [InlineData("chrome-extension://abcdefghijklmnop", "chrome-extension://abcdefghijklmnop")]
    [InlineData("https://app.example.com/page", null)]
    [InlineData("https://me@app.example.com", null)]
    [InlineData("app.example.com", null)]
    [InlineData("app.example.com:8080", null)]
    [InlineData("*", null)]
    [InlineData("null", null)]
    public void An_origin_is_written_as_browsers_do(string typed, string? origin)
        => Assert.Equal(origin, PageOrigins.Normalize(typed));

    private Task<DoorAnswer> CallAsync(StringValues origin, Stream? body = null)
        => _host.SendAsync(request =>
        {
            request.Headers["X-Amz-Target"] = "DynamoDB_20120810.ListTables";
            request.ContentType = "application/x-amz-json-1.0";
            request.Body = body ?? new MemoryStream("{}"u8.ToArray());
            request.ContentLength = 2;
            request.Headers.Origin = origin;
        });

    private sealed class UnreadableStream : MemoryStream
    {
        public override int Read(byte[] buffer, int offset, int count) => throw Touched();

        public override int Read(Span<byte> buffer) => throw Touched();

        public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
            => throw Touched();

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
            => throw Touched();

        private static InvalidOperationException Touched() => new("the body was read");
    }
}
