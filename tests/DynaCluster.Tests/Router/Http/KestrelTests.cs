using System.Net;
using System.Net.Sockets;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Router.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;

namespace DynaCluster.Tests.Router.Http;

/// <summary>The door behind a real socket.</summary>
public sealed class KestrelTests : IAsyncLifetime
{
    private readonly HttpClient _client = new();
    private readonly RouterHost _host = RouterHost.WithMemory(100 * 1024 * 1024);
    private readonly BlockingOperation _slow = new();
    private int _ended;
    private WebApplication? _server;
    private Uri _address = new("http://unset");

    public async ValueTask InitializeAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0")
            .ConfigureKestrel(kestrel => kestrel.Limits.MaxRequestBodySize = null);
        _server = builder.Build();
        _server.Use(async (context, next) =>
        {
            await next(context);
            Interlocked.Increment(ref _ended);
        });
        _server.Run(new DynamoEndpoint(_host.Context, new([.. TableOperations.All(_host.Context), _slow])).HandleAsync);
        await _server.StartAsync();
        _address = new Uri(_server.Services.GetRequiredService<IServer>()
            .Features.Get<IServerAddressesFeature>()!.Addresses.First()); // a started server has one
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _server!.DisposeAsync(); // started above
    }

    [Fact]
    public async Task A_call_over_a_socket_is_answered()
    {
        using HttpResponseMessage answer = await CallAsync("{}"u8.ToArray());
        Assert.Equal("{\"TableNames\":[]}", await answer.Content.ReadAsStringAsync(Token));
    }

    [Fact]
    public async Task A_connection_goes_on_after_an_error()
    {
        using HttpResponseMessage broken = await CallAsync("{"u8.ToArray());
        using HttpResponseMessage answer = await CallAsync("{}"u8.ToArray());
        Assert.Equal(
            (HttpStatusCode.BadRequest, HttpStatusCode.OK), (broken.StatusCode, answer.StatusCode));
    }

    [Fact]
    public async Task A_body_in_many_pieces_is_put_together()
    {
        string name = new('a', 200_000);
        using HttpResponseMessage answer = await CallAsync(
            Encoding.UTF8.GetBytes($"{{\"Unknown\":\"{name}\",\"Limit\":0}}"));
        Assert.Contains("'limit'", await answer.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Who_sends_more_than_there_is_memory_for_is_told_so()
    {
        const int bytes = 10_000_000;
        _host.Memory.Take(10 * bytes);
        for (int waiting = 0; waiting < MemoryBudget.MemoryLineMax; waiting++)
        {
            _ = _host.Memory.TakeInTurnAsync(bytes).AsTask(); // until the line is full, and nobody has to wait
        }

        using HttpResponseMessage answer = await CallAsync(new byte[bytes]);
        Assert.Contains("nothing was changed", await answer.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
    }

    [Fact]
    public async Task A_large_answer_arrives_whole()
    {
        const int bytes = 16_000_000;
        _slow.End(bytes);
        using HttpResponseMessage answer = await CallAsync("{}"u8.ToArray(), "Hold");
        Assert.Equal(bytes + 2, (await answer.Content.ReadAsByteArrayAsync(Token)).Length);
    }

    [Fact]
    public async Task Who_does_not_read_a_large_answer_loses_the_connection()
    {
        const int bytes = 16_000_000; // more than sockets hold
        _slow.End(bytes);
        using var caller = new TcpClient();
        await caller.ConnectAsync(_address.Host, _address.Port, Token);
        NetworkStream stream = caller.GetStream();
        await stream.WriteAsync(
            "POST / HTTP/1.1\r\nHost: x\r\nX-Amz-Target: DynamoDB_20120810.Hold\r\nContent-Length: 2\r\n"u8.ToArray(),
            Token);
        await stream.WriteAsync("Content-Type: application/x-amz-json-1.0\r\n\r\n{}"u8.ToArray(), Token);
        while (Volatile.Read(ref _ended) == 0)
        {
            _host.Time.Advance(Limits.HttpBodyDuration);
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Token);
        }

        await Assert.ThrowsAnyAsync<IOException>(() => stream.ReadExactlyAsync(new byte[bytes], Token).AsTask());
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private async Task<HttpResponseMessage> CallAsync(byte[] body, string operation = "ListTables")
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, _address);
        request.Headers.Add("X-Amz-Target", "DynamoDB_20120810." + operation);
        request.Content = new ByteArrayContent(body);
        request.Content.Headers.ContentType = new("application/x-amz-json-1.0");
        return await _client.SendAsync(request, Token);
    }
}
