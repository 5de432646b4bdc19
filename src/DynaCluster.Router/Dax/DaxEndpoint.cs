using System.Buffers;
using System.Formats.Cbor;
using System.IO.Pipelines;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Router.Http;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.ObjectPool;

namespace DynaCluster.Router.Dax;

/// <summary>One connection of a DAX client, which carries one request at a time.</summary>
/// <param name="Peer">Describes the client's address and TLS to the request pipeline.</param>
public sealed record DaxConnection(IDuplexPipe Transport, HttpContext Peer)
{
    /// <summary>Whether it has TLS or comes from this machine.</summary>
    public bool IsConfidential { get; init; }

    /// <summary>Cancelled when the client has closed the connection.</summary>
    public CancellationToken Left { get; init; }

    /// <summary>If set, the response to every request.</summary>
    public ApiError? Refusal { get; init; }
}

/// <summary>Serves the DAX protocol with the operations of <see cref="DynamoEndpoint"/>. Thread-safe.</summary>
public sealed class DaxEndpoint(RouterContext context, OperationTable operations)
{
    private const int LeaderRole = 1;

    private readonly DaxOperations _operations = new(context, operations);
    private readonly RequestPipeline _pipeline = new(context);
    private readonly RequestIds _ids = new(context.Random);
    private readonly DefaultObjectPool<Exchange> _exchanges =
        new(new Exchange.Policy(context.Time, context.Memory), Limits.KeptExchangesMax);

    private int _connections;
    private long _malformed;

    /// <summary>Null if nobody is asked for credentials.</summary>
    public Gatekeeper? Gate { get; init; }

    /// <summary>This node, which is all that a caller without valid credentials learns.</summary>
    public required DaxNode Self { get; init; }

    /// <summary>Finds the nodes that serve DAX clients and are not stopping.</summary>
    public required Func<Task<IReadOnlyList<DaxNode>>> FindNodesAsync { get; init; }

    public int Connections => Volatile.Read(ref _connections);

    /// <summary>The connections that were closed because the end of a request could not be found.</summary>
    public long Malformed => Interlocked.Read(ref _malformed);

    /// <summary>Runs until the connection ends. An idle one is never closed, because the next request of a JavaScript
    /// client on it would hang.</summary>
    /// <param name="closing">Ends the connection after its current request.</param>
    public async Task ServeAsync(DaxConnection connection, CancellationToken closing)
    {
        Interlocked.Increment(ref _connections);
        try
        {
            await using CancellationTokenRegistration wake =
                closing.Register(connection.Transport.Input.CancelPendingRead);
            DaxFramer framer = new();
            while (await connection.Transport.Input.ReadAsync(CancellationToken.None) is { IsCanceled: false } read
                && await ServeRequestAsync(connection, framer, read))
            {
                // The next request follows.
            }
        }
        catch (Exception ended) when (ended is IOException or OperationCanceledException)
        {
            // The client has gone, or was too slow to send a request or to take a response.
        }
        finally
        {
            Interlocked.Decrement(ref _connections);
        }
    }

    private static void WriteNodes(CborWriter writer, IReadOnlyList<DaxNode> nodes)
    {
        writer.WriteStartArray(nodes.Count);
        foreach (DaxNode node in nodes)
        {
            writer.WriteStartMap(7);
            writer.WriteInt32(0);
            writer.WriteUInt64(node.Id);
            writer.WriteInt32(1);
            writer.WriteTextString(node.Address.Address.ToString());
            writer.WriteInt32(2);
            writer.WriteByteString(node.Address.Address.GetAddressBytes());
            writer.WriteInt32(3);
            writer.WriteInt32(node.Address.Port);
            writer.WriteInt32(4);
            writer.WriteInt32(LeaderRole); // every node takes writes
            writer.WriteInt32(5);
            writer.WriteTextString(node.Zone);
            writer.WriteInt32(6);
            writer.WriteUInt64(node.Id); // the leader's session
            writer.WriteEndMap();
        }

        writer.WriteEndArray();
    }

    /// <returns>False if the connection ends.</returns>
    private async ValueTask<bool> ServeRequestAsync(DaxConnection connection, DaxFramer framer, ReadResult read)
    {
        (PipeReader input, Exchange exchange) = (connection.Transport.Input, _exchanges.Get());
        connection.Peer.TraceIdentifier = _ids.Next();
        bool isOpen = true;
        try
        {
            try
            {
                CancellationToken late = default;
                for (; ; read = await exchange.AwaitClientAsync(input.ReadAsync(late)))
                {
                    ReadOnlySequence<byte> rest = read.Buffer;
                    bool isComplete = framer.TryRead(ref rest, exchange.Body);
                    input.AdvanceTo(rest.Start, isComplete ? rest.Start : rest.End);
                    if (isComplete)
                    {
                        break;
                    }

                    if (read.IsCompleted || read.IsCanceled || (framer.IsIdle && rest.IsEmpty))
                    {
                        return read is { IsCompleted: false, IsCanceled: false };
                    }

                    late = late.CanBeCanceled ? late : exchange.Begin(Limits.HttpBodyDuration);
                }

                await RespondAsync(connection, framer, exchange);
            }
            catch (ApiException malformed)
            {
                Interlocked.Increment(ref _malformed);
                WriteError(connection, exchange, malformed.Error, null);
                isOpen = false;
            }

            return await SendAsync(connection.Transport.Output, exchange) && isOpen;
        }
        finally
        {
            _exchanges.Return(exchange);
        }
    }

    /// <summary>The transport copies what it is given, so a long response is passed in pieces.</summary>
    private static async ValueTask<bool> SendAsync(PipeWriter output, Exchange exchange)
    {
        exchange.EndWork();
        ReadOnlyMemory<byte> rest = exchange.Response.Written;
        CancellationToken late = rest.Length > Limits.UncountedBytesMax
            ? exchange.Begin(Limits.HttpBodyDuration)
            : default;
        for (int length; !rest.IsEmpty; rest = rest[length..])
        {
            length = Math.Min(rest.Length, Limits.KeptBufferBytesMax);
            if ((await exchange.AwaitClientAsync(output.WriteAsync(rest[..length], late))).IsCompleted)
            {
                return false;
            }
        }

        return true;
    }

    /// <exception cref="ApiException">A signature is malformed, for which the protocol has no response.</exception>
    private async ValueTask RespondAsync(DaxConnection connection, DaxFramer framer, Exchange exchange)
    {
        if (framer.Method == DaxMethod.AuthorizeConnection)
        {
            connection.Peer.Features.Set(
                DaxOperations.Parse(exchange.Body.Memory, bytes => ReadSignature(bytes, connection)));
            return;
        }

        DaxCall call = new(_operations, framer.Method, exchange.Body.Memory, exchange.Response)
        {
            IsOfJavaScript =
                connection.Peer.Request.Headers.UserAgent.ToString().StartsWith("DaxJS", StringComparison.Ordinal),
        };
        Permit permit = Rights.OfDax(call.Operation);
        Outcome<RequestAccess> access = connection.Refusal is { } refusal ? refusal
            : Gate?.AdmitDax(connection.Peer, permit, connection.IsConfidential) ?? new RequestAccess(permit);
        if (call.Method == DaxMethod.Endpoints)
        {
            // A client hides an error of this method, but shows that of the next request.
            CborWriter writer = DaxResults.Begin();
            WriteNodes(writer, access.Error is null && await FindNodesAsync() is [_, ..] nodes ? nodes : [Self]);
            exchange.Response.MustAnswer = true;
            DaxResults.Send(writer, exchange.Response);
            return;
        }

        exchange.Response.MustAnswer = false;
        ApiError? error = access.Error ?? framer.Dropped ?? await RunAsync(call, access.Value, exchange, connection);
        if (error is not null)
        {
            WriteError(connection, exchange, error, call.Request);
        }
    }

    private ValueTask<ApiError?> RunAsync(DaxCall call, RequestAccess access, Exchange exchange, DaxConnection from)
    {
        access.Memory = exchange.Memory;
        ValueTask<ApiError?> running =
            _pipeline.RunAsync(call, access, exchange.Begin(context.Options.RequestDeadline));
        return running.IsCompleted ? running : access.EndIfLeftAsync(running, exchange.Deadline, from.Left);
    }

    private ConnectionSignature ReadSignature(ReadOnlyMemory<byte> arguments, DaxConnection connection)
    {
        CborReader reader = arguments.Length <= Limits.HttpHeadersBytesMax
            ? CborExtensions.ReaderOf(arguments)
            : throw new CborContentException("The signature is too long.");
        string Next() => reader.TryReadNull() ? "" : Encoding.UTF8.GetString(reader.ReadName().Span);
        ConnectionSignature signature = new(Next(), Next(), Next(), Next(), context.Time.GetUtcNow());
        connection.Peer.Request.Headers.UserAgent = Next() is [_, ..] agent ? agent : "DAX client";
        return signature;
    }

    private void WriteError(DaxConnection connection, Exchange exchange, ApiError error, DaxRequest? request)
    {
        exchange.Response.Reset();
        exchange.Response.MustAnswer = true;
        DaxResults.Send(_operations.WriteError(error, connection.Peer.TraceIdentifier, request), exchange.Response);
    }
}
