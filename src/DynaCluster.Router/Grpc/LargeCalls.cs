using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Grpc;

/// <summary>
/// Charges large gRPC calls to the request memory budget, from before the message is read until the response is sent.
/// </summary>
public sealed class LargeCalls(MemoryBudget memory)
{
    /// <summary>In front of a message: whether it is compressed, and its length.</summary>
    private const int PrefixBytes = 1 + sizeof(uint);

    /// <summary>Texts of messages take two bytes for each of theirs, beside what any request holds.</summary>
    private const int TextFactor = 2;

    /// <param name="next">Reads the message and answers.</param>
    public async Task ServeAsync(HttpContext context, RequestDelegate next)
    {
        long length = await LengthAsync(context.Request.BodyReader);
        if (length <= Limits.UncountedBytesMax)
        {
            await next(context);
            return;
        }

        // It does not wait for its turn: unread it would hold up the other calls of its connection.
        long bytes = length * (Limits.RequestMemoryFactor + TextFactor);
        if (!memory.TryTake(bytes))
        {
            ErrorStatus.Refuse(context.Response, ErrorStatus.Of(ApiErrors.LargeBodies));
            return;
        }

        try
        {
            await next(context);
        }
        finally
        {
            memory.Return(bytes);
        }
    }

    /// <summary>Counts an answer until it is sent.</summary>
    /// <returns>An error: there is no memory for it.</returns>
    internal ApiError? Hold(IMessage answer, ServerCallContext call)
    {
        long bytes = answer.CalculateSize();
        if (bytes <= Limits.UncountedBytesMax)
        {
            return null;
        }

        bytes *= 1 + TextFactor; // as it is sent, and the message
        if (!memory.TryTake(bytes))
        {
            return ApiErrors.LargeBodies;
        }

        call.GetHttpContext().Response.RegisterForDispose(new Reservation(memory, bytes));
        return null;
    }

    /// <returns>0: there is no message.</returns>
    private static async ValueTask<long> LengthAsync(PipeReader body)
    {
        while (true)
        {
            ReadResult result = await body.ReadAsync();
            ReadOnlySequence<byte> bytes = result.Buffer;
            long length = bytes.Length < PrefixBytes ? 0 : LengthIn(bytes);
            bool isKnown = bytes.Length >= PrefixBytes || result.IsCompleted;
            body.AdvanceTo(bytes.Start, isKnown ? bytes.Start : bytes.End);
            if (isKnown)
            {
                return length;
            }
        }
    }

    private static uint LengthIn(in ReadOnlySequence<byte> bytes)
    {
        Span<byte> prefix = stackalloc byte[PrefixBytes];
        bytes.Slice(0, PrefixBytes).CopyTo(prefix);
        return BinaryPrimitives.ReadUInt32BigEndian(prefix[1..]);
    }

    private sealed class Reservation(MemoryBudget memory, long bytes) : IDisposable
    {
        public void Dispose() => memory.Return(bytes);
    }
}
