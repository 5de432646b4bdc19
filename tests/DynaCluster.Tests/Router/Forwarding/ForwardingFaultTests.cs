using System.Net.Sockets;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Router.Forwarding;
using DynaCluster.Router.Grpc;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Router.Forwarding;

public sealed class ForwardingFaultTests
{
    private const int Large = 3_000_000;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(2)]
    [InlineData(Large)]
    public async Task A_node_that_is_down_is_skipped(int bytes)
    {
        await using ForwardingBed bed = new();
        await bed.StartAsync(null, bed.ServeAsync);
        Assert.Equal(200, (await bed.CallAsync("ListTables", bytes)).Status);
    }

    [Fact]
    public async Task A_node_without_the_replicator_role_is_skipped()
    {
        await using ForwardingBed bed = new();
        await bed.StartAsync(UnimplementedAsync, bed.ServeAsync);
        Assert.Equal(200, (await bed.CallAsync("ListTables")).Status);
    }

    [Theory]
    [InlineData(false, "PutItem", 2, "none of its nodes responds")]
    [InlineData(false, "PutItem", Large, "none of its nodes responds")]
    [InlineData(false, "", 2, "<Code>ServiceUnavailable</Code>")]
    [InlineData(true, "PutItem", 2, "lacks the replicator role")]
    [InlineData(true, "PutItem", Large, "lacks the replicator role")]
    public async Task A_region_without_a_reachable_replicator_is_unavailable(
        bool responds, string operation, int bytes, string reason)
    {
        await using ForwardingBed bed = new();
        await bed.StartAsync([responds ? UnimplementedAsync : null]);
        (int status, string text) = await bed.CallAsync(operation, bytes);
        Assert.Equal(503, status);
        Assert.Contains(reason, text);
    }

    [Theory]
    [InlineData("PutItem", "reset", 500)]
    [InlineData("PutItem", "load balancer", 500)]
    [InlineData("PutItem", "deadline", 500)]
    [InlineData("GetItem", "reset", 503)]
    public async Task A_request_whose_response_is_lost_is_not_sent_again(string operation, string fault, int status)
    {
        await using ForwardingBed bed = new();
        int calls = 0;
        async Task LoseAsync(HttpContext call)
        {
            Interlocked.Increment(ref calls);
            await call.Request.Body.CopyToAsync(Stream.Null, Token);
            call.Response.Headers.GrpcStatus = "14";
            if (fault == "reset")
            {
                call.Abort();
            }
            else if (fault == "deadline")
            {
                bed.Source.Time.Advance(TimeSpan.FromSeconds(30));
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, call.RequestAborted);
            }
        }

        await bed.StartAsync(LoseAsync, LoseAsync);
        Assert.Equal((status, 1), ((await bed.CallAsync(operation)).Status, calls));
    }

    [Fact]
    public async Task A_failure_during_a_slow_upload_is_returned_and_is_not_logged_as_a_bug()
    {
        ForwardingBed bed = new();
        await using (bed)
        {
            await bed.StartAsync(static async call =>
            {
                await call.Request.Body.ReadExactlyAsync(new byte[1], Token);
                call.Abort();
            });
            HttpRequest request = bed.Target.Request(bed.Target.Writer, "PutItem", new string(' ', Large));
            string headers = string.Concat(request.Headers.Select(static one => $"{one.Key}: {one.Value}\r\n"));
            using TcpClient caller = new();
            await caller.ConnectAsync(bed.Url.Host, bed.Url.Port, Token);
            await caller.GetStream().WriteAsync(
                Encoding.ASCII.GetBytes($"POST / HTTP/1.1\r\n{headers}\r\n".PadRight(50_000)), Token);
            using StreamReader response = new(caller.GetStream());
            Assert.StartsWith("HTTP/1.1 500", await response.ReadLineAsync(Token));
        }

        Assert.DoesNotContain(bed.Log.Events, static logged => logged.Event == "RequestFailed");
    }

    [Fact]
    public async Task Requests_in_progress_are_bounded_and_survive_a_change_of_endpoints()
    {
        await using ForwardingBed bed = new();
        TaskCompletionSource full = new(TaskCreationOptions.RunContinuationsAsynchronously), released = new();
        int calls = 0;
        await bed.StartAsync(async call =>
        {
            if (Interlocked.Increment(ref calls) == RegionRoute.RequestsMax)
            {
                full.SetResult();
            }

            await released.Task;
            call.Response.Headers["x-amzn-RequestId"] = "1";
        });
        Task<(int Status, string Text)[]> blocked =
            Task.WhenAll(Enumerable.Range(0, RegionRoute.RequestsMax).Select(_ => bed.CallAsync("ListTables")));
        await Task.WhenAny(full.Task, blocked);
        Assert.Contains("already forwarding", (await bed.CallAsync("ListTables")).Text);

        await bed.SetNodesAsync(bed.ServeAsync);
        Assert.Contains("TableNames", (await bed.CallAsync("ListTables")).Text);
        released.SetResult();
        Assert.All(await blocked, static response => Assert.Equal(200, response.Status));
    }

    [Theory]
    [InlineData("Scan", 503)]
    [InlineData("PutItem", 200)]
    public async Task Without_memory_a_large_response_is_dropped_only_for_a_read(string operation, int status)
    {
        ForwardingBed bed = new();
        await using (bed)
        {
            await bed.StartAsync(async call =>
            {
                bed.Source.Memory.Take(uint.MaxValue);
                (call.Response.Headers["x-amzn-RequestId"], call.Response.ContentLength) = ("1", Large);
                await call.Response.Body.WriteAsync(new byte[Large], Token);
            });
            Assert.Equal(status, (await bed.CallAsync(operation)).Status);
        }

        Assert.Equal(uint.MaxValue, bed.Source.Memory.Taken);
    }

    [Theory]
    [InlineData(ForwardingCodec.HeadBytesMax - 1000, 2, 200)]
    [InlineData(ForwardingCodec.HeadBytesMax, 2, 400)]
    [InlineData(1, Limits.RequestBodyBytesMax + 1, 413)]
    public async Task Headers_and_bodies_are_bounded(int headerBytes, int bodyBytes, int status)
    {
        await using ForwardingBed bed = new();
        await bed.StartAsync(bed.ServeAsync);
        HttpRequest request = bed.Target.Request(bed.Target.Writer, body: "{}".PadRight(bodyBytes));
        request.Headers.TraceState = new string('x', headerBytes);
        Assert.Equal(status, (await bed.SendAsync(request)).Status);
    }

    private static Task UnimplementedAsync(HttpContext call)
    {
        ErrorStatus.Refuse(call.Response, new RpcException(new Status(StatusCode.Unimplemented, "")));
        return Task.CompletedTask;
    }
}
