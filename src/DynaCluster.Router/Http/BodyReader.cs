using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Router.Json;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Http;

/// <summary>Reads a request body into one contiguous buffer.</summary>
internal static class BodyReader
{
    /// <returns>Null if the whole body was read. Otherwise, the reason why reading stopped: the body exceeds
    /// <see cref="Limits.RequestBodyBytesMax"/> (<see cref="ApiErrors.BodyTooLarge"/>), there is no memory for it, or
    /// it does not match its declared compression.</returns>
    /// <exception cref="OperationCanceledException">Reading takes longer than
    /// <see cref="Limits.HttpBodyDuration"/>.</exception>
    public static ValueTask<ApiError?> ReadAsync(HttpRequest request, Exchange exchange, bool isSigned)
    {
        if (!ContentCoding.IsCompressed(request))
        {
            return ReadAsync(request, request.BodyReader, exchange, isCompressed: false);
        }

        return isSigned
            ? ReadHashingAsync(request, exchange)
            : ReadAsync(request, ContentCoding.Decode(request, request.Body), exchange, isCompressed: true);
    }

    /// <summary>Whether the body is known to fit in the buffer that every request has.</summary>
    public static bool IsSmall(HttpRequest request)
        => (request.ContentLength is { } length
            ? length <= Limits.KeptBufferBytesMax
            : request.Headers.TransferEncoding.Count == 0) && !ContentCoding.IsCompressed(request);

    /// <summary>
    /// Reads a compressed body and hashes its compressed bytes, because the signature covers the body as it was sent.
    /// </summary>
    private static async ValueTask<ApiError?> ReadHashingAsync(HttpRequest request, Exchange exchange)
    {
        using SHA256 hash = SHA256.Create();
        await using CryptoStream sent = new(request.Body, hash, CryptoStreamMode.Read, leaveOpen: true);
        if (await ReadAsync(request, ContentCoding.Decode(request, sent), exchange, isCompressed: true) is { } error)
        {
            return error;
        }

        if (await sent.ReadAsync(new byte[1], exchange.Begin(Limits.HttpBodyDuration)) > 0)
        {
            return ApiErrors.MalformedJson; // data follows the end of the compressed stream
        }

        exchange.Body.SentHash = Encoding.ASCII.GetBytes(Convert.ToHexStringLower(hash.Hash!)); // the stream has ended
        return null;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private static async ValueTask<ApiError?> ReadAsync(
        HttpRequest request, PipeReader reader, Exchange exchange, bool isCompressed)
    {
        if (request.ContentLength > Limits.RequestBodyBytesMax)
        {
            return ApiErrors.BodyTooLarge;
        }

        RequestBody body = exchange.Body;
        if (!await body.TryReserveAsync((int)(request.ContentLength ?? 0)))
        {
            return ApiErrors.LargeBodies;
        }

        // Only a body that may hold a lot of memory is worth the cost of a timer. A compressed body of any size may.
        CancellationToken token = !isCompressed && request.ContentLength <= Limits.KeptBufferBytesMax
            ? CancellationToken.None
            : exchange.Begin(Limits.HttpBodyDuration);
        while (true)
        {
            ReadResult result;
            try
            {
                result = await exchange.AwaitClientAsync(reader.ReadAsync(token));
            }
            catch (InvalidDataException)
            {
                return ApiErrors.MalformedJson;
            }

            ReadOnlySequence<byte> bytes = result.Buffer;
            try
            {
                if (bytes.Length > Limits.RequestBodyBytesMax - body.Length)
                {
                    return ApiErrors.BodyTooLarge;
                }

                body.Append(bytes);
            }
            catch (ApiException rejection)
            {
                return rejection.Error;
            }
            finally
            {
                reader.AdvanceTo(bytes.End); // the server can send an error only if it can continue reading
            }

            if (result.IsCompleted)
            {
                return null;
            }
        }
    }

    /// <summary>
    /// Discards the rest of a body so that the client receives the response. Most clients read nothing until they have
    /// sent the whole request.
    /// </summary>
    public static async ValueTask SkipAsync(HttpRequest request, CancellationToken token)
    {
        bool hasMore = request.Headers.Expect.Count == 0; // with Expect, the client sends the body only on request
        PipeReader reader = request.BodyReader;
        for (long skipped = 0; hasMore && skipped <= Limits.RequestBodyBytesMax;)
        {
            ReadResult result = await reader.ReadAsync(token);
            skipped += result.Buffer.Length;
            hasMore = !result.IsCompleted;
            reader.AdvanceTo(result.Buffer.End);
        }
    }
}
