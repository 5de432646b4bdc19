using System.Buffers.Binary;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Grpc;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Router.Grpc;

/// <summary>Calls of the gRPC door and the memory for requests.</summary>
public sealed class LargeCallsTests
{
    private const int BytesMax = 10 * 1024 * 1024;

    private readonly MemoryBudget _memory = new(BytesMax, new FakeTimeProvider());
    private long _takenMeanwhile;
    private long _received;

    [Fact]
    public async Task A_large_call_holds_memory_until_it_is_answered_and_its_message_arrives_whole()
    {
        await ServeAsync(500_000);
        Assert.True(_takenMeanwhile > 500_000);
        Assert.Equal((500_005, 0), (_received, _memory.Taken));
    }

    [Fact]
    public async Task A_large_call_is_refused_unread_when_there_is_no_memory_for_it()
    {
        _memory.Take(BytesMax);
        HttpContext context = await ServeAsync(500_000);
        Assert.Equal(
            ("14", "ServiceUnavailable", 0),
            (context.Response.Headers["grpc-status"], context.Response.Headers["dyna-error"], _received));
    }

    [Fact]
    public async Task Small_calls_go_on()
    {
        _memory.Take(2 * BytesMax);
        await ServeAsync(1_000);
        await ServeAsync(0);
        Assert.Equal(5, _received);
    }

    [Fact]
    public async Task A_message_whose_objects_would_not_fit_is_rejected_before_it_is_parsed()
    {
        HttpContext context = await ServeAsync(8_000_000, isFull: true);
        Assert.Equal(
            ("ValidationException", 0, 0), (context.Response.Headers["dyna-error"], _received, _memory.Taken));
    }

    /// <param name="isFull">Whether the message consists of empty actions.</param>
    private async Task<HttpContext> ServeAsync(int messageBytes, bool isFull = false)
    {
        byte[] body = new byte[5 + messageBytes];
        for (int at = 5; isFull && at < body.Length; at += 2)
        {
            body[at] = (TransactWriteItemsRequest.TransactItemsFieldNumber << 3) | 2;
        }

        BinaryPrimitives.WriteUInt32BigEndian(body.AsSpan(1), (uint)messageBytes);
        DefaultHttpContext context = new();
        context.Request.Body = new MemoryStream(body);
        await new LargeCalls(
            _memory, static _ => TransactWriteItemsRequest.Descriptor).ServeAsync(context, async served =>
        {
            _takenMeanwhile = _memory.Taken;
            using MemoryStream received = new();
            await served.Request.BodyReader.CopyToAsync(received);
            _received = received.Length;
        });
        return context;
    }
}
