using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Pipelines;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Router.Messages;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Grpc;

/// <summary>
/// Charges gRPC calls to the request memory budget, from before the message is read until the response is sent. The
/// call's <see cref="MemoryShare"/> is a feature of its context.
/// </summary>
/// <param name="findInput">Returns the request type of a method's path, or null.</param>
public sealed class LargeCalls(MemoryBudget memory, Func<string, MessageDescriptor?> findInput)
{
    /// <summary>In front of a message: whether it is compressed, and its length.</summary>
    private const int PrefixBytes = 1 + sizeof(uint);

    /// <summary>Texts of messages take two bytes for each of theirs, beside what any request holds.</summary>
    private const int MessageFactor = Limits.RequestMemoryFactor + 2;

    /// <summary>The stream, a small request and a small response.</summary>
    private const int CallBytes = 3 * Limits.UncountedBytesMax;

    /// <summary>The objects of a shorter message are not counted.</summary>
    private const int UnscannedBytesMax = 2 * 1024;

    /// <param name="next">Reads the message and responds.</param>
    public async Task ServeAsync(HttpContext context, RequestDelegate next)
    {
        using MemoryShare call = new(memory), share = new(memory);
        int headerBytes = 0;
        foreach ((string name, Microsoft.Extensions.Primitives.StringValues values) in context.Request.Headers)
        {
            headerBytes += sizeof(char) * (name.Length + values.ToString().Length);
        }

        ApiError? error;
        try
        {
            error = call.TryTake(CallBytes + headerBytes, mayUseReserve: true)
                ? await ChargeMessageAsync(context, share)
                : ApiErrors.LargeBodies;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            context.Abort(); // the client has left, or sends too slowly
            return;
        }

        if (error is not null)
        {
            ErrorStatus.Refuse(context.Response, ErrorStatus.Of(error));
            return;
        }

        context.Features.Set(share);
        await next(context);
    }

    /// <summary>It does not wait for its turn, because an unread message would block its connection.</summary>
    private async ValueTask<ApiError?> ChargeMessageAsync(HttpContext context, MemoryShare share)
    {
        PipeReader body = context.Request.BodyReader;
        ReadOnlySequence<byte> bytes = (await body.ReadAtLeastAsync(PrefixBytes)).Buffer;
        (bool isCompressed, long length) = bytes.Length < PrefixBytes ? default : PrefixOf(bytes);
        Unread(body, bytes, PrefixBytes);
        if ((length <= UnscannedBytesMax && !isCompressed) || length > Limits.GrpcMessageBytesMax)
        {
            return null; // the service rejects a message that is too long without reading it
        }

        if (!share.TryTake(length * MessageFactor))
        {
            return length <= Limits.UncountedBytesMax && !isCompressed ? null : ApiErrors.LargeBodies;
        }

        using CancellationTokenSource late = new(Limits.HttpBodyDuration, TimeProvider.System);
        bytes = (await body.ReadAtLeastAsync(PrefixBytes + (int)length, late.Token)).Buffer;
        try
        {
            if (findInput(context.Request.Path.Value ?? "") is { } type && bytes.Length >= PrefixBytes + length)
            {
                ChargeObjects(bytes.Slice(PrefixBytes, length), isCompressed, type, share);
            }

            return null;
        }
        catch (ApiException rejection)
        {
            return rejection.Error;
        }
        catch (InvalidDataException)
        {
            return null; // the service reports what is wrong with the compression
        }
        finally
        {
            Unread(body, bytes, PrefixBytes + length);
        }
    }

    /// <inheritdoc cref="MemoryShare.Demand" path="/exception"/>
    private void ChargeObjects(
        ReadOnlySequence<byte> message, bool isCompressed, MessageDescriptor type, MemoryShare share)
    {
        byte[] copy = ByteArrays.Rent((int)message.Length);
        try
        {
            message.CopyTo(copy);
            ArraySegment<byte> plain = new(copy, 0, (int)message.Length);
            plain = isCompressed ? Decompress(plain, share) : plain;
            using CodedInputStream input = new(plain.Array, 0, plain.Count);
            share.Demand(MessageSizes.OfWire(input, type, memory.RequestBytesMax));
        }
        finally
        {
            ByteArrays.Return(copy);
        }
    }

    private static ArraySegment<byte> Decompress(ArraySegment<byte> message, MemoryShare share)
    {
        using GZipStream source = new(new MemoryStream(message.Array!, 0, message.Count), CompressionMode.Decompress);
        using MemoryStream plain = new();
        Span<byte> piece = stackalloc byte[Limits.UncountedBytesMax];
        for (int count; plain.Length <= Limits.GrpcMessageBytesMax && (count = source.Read(piece)) > 0;)
        {
            share.Demand((long)count * MessageFactor);
            plain.Write(piece[..count]);
        }

        return plain.Length <= Limits.GrpcMessageBytesMax
            ? new(plain.GetBuffer(), 0, (int)plain.Length)
            : throw new ApiException(ApiErrors.RequestNeedsTooMuchMemory);
    }

    /// <summary>Leaves the bytes to the next reader, which finds the last of the awaited ones unexamined.</summary>
    private static void Unread(PipeReader body, in ReadOnlySequence<byte> bytes, long awaited)
        => body.AdvanceTo(bytes.Start, bytes.Length < awaited ? bytes.End : bytes.GetPosition(awaited - 1));

    private static (bool IsCompressed, long Length) PrefixOf(in ReadOnlySequence<byte> bytes)
    {
        Span<byte> prefix = stackalloc byte[PrefixBytes];
        bytes.Slice(0, PrefixBytes).CopyTo(prefix);
        return (prefix[0] != 0, BinaryPrimitives.ReadUInt32BigEndian(prefix[1..]));
    }
}
