using System.Buffers;
using System.IO.Pipelines;
using DynaCluster.Model;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// Passes the HTTP/2 connections of the HTTP port to the gRPC listener, so that operators need only that port. Such a
/// connection has this object as a feature.
/// </summary>
/// <param name="requiresTls">Whether the HTTP port rejects plaintext from callers other than its proxies.</param>
public sealed class SharedPort(bool requiresTls)
{
    private readonly TaskCompletionSource<ConnectionDelegate> _grpc =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Created late, because the heap's limit is set after this object exists.</summary>
    private readonly Lazy<ConnectionTurnover> _diverted =
        new(static () => ConnectionTurnover.Of(ConnectionTurnover.KestrelConnectionBytes));

    public bool RequiresTls => requiresTls;

    /// <summary>For how long a new connection may send nothing.</summary>
    public TimeSpan IdleTimeout { get; init; } = Limits.HttpIdleDuration;

    /// <summary>The start of HTTP/2's connection preface (RFC 9113, 3.4). No HTTP/1.1 request begins with it.</summary>
    private static ReadOnlySpan<byte> Preface => "PRI *"u8;

    /// <summary>Captures the rest of the gRPC listener's connection pipeline, which serves HTTP/2.</summary>
    public void Serve(ListenOptions grpc) => grpc.Use(next =>
    {
        _grpc.TrySetResult(next);
        return next;
    });

    /// <summary>Adds the switch to the HTTP listener's pipeline, after TLS.</summary>
    public void Divert(ListenOptions http) => http.Use(next => async connection =>
    {
        bool? isHttp2 = await IsHttp2Async(connection);
        if (isHttp2 == false)
        {
            await next(connection);
        }
        else if (isHttp2 == true && await FindGrpcAsync(connection) is { } grpc)
        {
            connection.Features.Set(this);
            await _diverted.Value.ServeAsync(connection, grpc);
        }
    });

    private static CancellationToken ClosingOf(ConnectionContext connection)
        => connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;

    /// <returns>Null if the connection has ended, or has stayed idle for too long.</returns>
    private async Task<bool?> IsHttp2Async(ConnectionContext connection)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(ClosingOf(connection));
        timeout.CancelAfter(IdleTimeout);
        PipeReader input = connection.Transport.Input;
        try
        {
            while (true)
            {
                ReadResult read = await input.ReadAsync(timeout.Token);
                ReadOnlySequence<byte> bytes = read.Buffer;
                byte[] start = bytes.Slice(0, Math.Min(bytes.Length, Preface.Length)).ToArray();
                bool isDecided = start.Length == Preface.Length || !Preface.StartsWith(start) || read.IsCompleted;
                input.AdvanceTo(bytes.Start, isDecided ? bytes.Start : bytes.End);
                if (isDecided)
                {
                    return start.Length == 0 ? null : Preface.SequenceEqual(start);
                }
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return null;
        }
    }

    /// <summary>The gRPC listener starts a moment after the HTTP listener.</summary>
    private async Task<ConnectionDelegate?> FindGrpcAsync(ConnectionContext connection)
    {
        try
        {
            return await _grpc.Task.WaitAsync(ClosingOf(connection));
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
