using System.Buffers;
using System.Formats.Cbor;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Router.Json;

namespace DynaCluster.Router.Dax;

/// <summary>Divides the bytes of one connection into its greeting and its requests.</summary>
internal sealed class DaxFramer
{
    private const int GreetingValues = 5;
    private const int Service = 1;

    private readonly CborScanner _scanner = new();
    private Stage _stage = Stage.Magic;
    private long _length;

    private enum Stage
    {
        Magic,
        Greeting,
        Service,
        Method,
        Arguments,
    }

    public DaxMethod Method { get; private set; }

    /// <summary>Why the arguments of the complete request were dropped; null if they were kept.</summary>
    public ApiError? Dropped { get; private set; }

    /// <summary>Whether the connection waits between two requests.</summary>
    public bool IsIdle => _stage == Stage.Service && _length == 0;

    /// <summary>The first value of every connection.</summary>
    private static ReadOnlySpan<byte> Magic => "gJ7yne5G"u8; // g is the head of a text of seven bytes

    /// <summary>Takes bytes from the start of a buffer, up to the end of one request.</summary>
    /// <param name="arguments">Receives the request's arguments.</param>
    /// <returns>Whether the request is complete.</returns>
    /// <exception cref="ApiException">The next request cannot be found, so the connection must end.</exception>
    public bool TryRead(ref ReadOnlySequence<byte> buffer, RequestBody arguments)
    {
        while (true)
        {
            SequenceReader<byte> reader = new(buffer);
            bool isComplete = Scan(ref reader);
            _length += reader.Consumed;
            if (_length + _scanner.PendingBytes > Limits.RequestBodyBytesMax)
            {
                throw new ApiException(ApiErrors.DaxRequestTooLarge);
            }

            if (_stage == Stage.Arguments)
            {
                Keep(buffer.Slice(0, reader.Position), arguments);
            }

            buffer = reader.UnreadSequence;
            if (!isComplete || Advance())
            {
                return isComplete;
            }
        }
    }

    private static int ArgumentsOf(DaxMethod method) => method switch
    {
        DaxMethod.Endpoints => 0,
        DaxMethod.DefineKeySchema or DaxMethod.DefineAttributeListId or DaxMethod.DefineAttributeList => 1,
        DaxMethod.Scan or DaxMethod.BatchGetItem or DaxMethod.BatchWriteItem => 2,
        DaxMethod.GetItem or DaxMethod.UpdateItem or DaxMethod.DeleteItem or DaxMethod.Query => 3,
        DaxMethod.PutItem or DaxMethod.TransactGetItems => 4,
        DaxMethod.AuthorizeConnection => 5,
        DaxMethod.TransactWriteItems => 9,
        _ => throw new ApiException(ApiErrors.DaxMethodUnknown),
    };

    private bool Scan(ref SequenceReader<byte> reader)
    {
        if (_stage == Stage.Magic)
        {
            return reader.IsNext(Magic[..(int)Math.Min(Magic.Length, reader.Remaining)])
                ? reader.IsNext(Magic, advancePast: true)
                : throw new ApiException(ApiErrors.DaxGreetingWrong);
        }

        try
        {
            return _scanner.Scan(ref reader);
        }
        catch (CborContentException malformed)
        {
            throw new ApiException(ApiErrors.DaxMalformed(malformed.Message));
        }
    }

    /// <summary>A request for which there is no memory is still read to its end, so that it can be retried.</summary>
    private void Keep(in ReadOnlySequence<byte> bytes, RequestBody arguments)
    {
        try
        {
            if (Dropped is null)
            {
                arguments.Append(bytes);
            }
        }
        catch (ApiException rejected)
        {
            Dropped = rejected.Error;
            arguments.Reset(Limits.KeptBufferBytesMax);
        }
    }

    /// <returns>Whether a request has ended.</returns>
    private bool Advance()
    {
        Stage ended = _stage;
        if (ended == Stage.Service && _scanner.LastInteger != Service)
        {
            throw new ApiException(ApiErrors.DaxMethodUnknown);
        }

        if (ended == Stage.Method)
        {
            Method = _scanner.LastInteger is >= int.MinValue and <= int.MaxValue and var id ? (DaxMethod)id : default;
            Dropped = null;
        }

        _stage = ended == Stage.Arguments ? Stage.Service : ended + 1;
        _length = _stage == Stage.Service ? 0 : _length;
        _scanner.Expect(_stage switch
        {
            Stage.Greeting => GreetingValues - 1,
            Stage.Arguments => ArgumentsOf(Method),
            _ => 1,
        });
        return ended == Stage.Arguments;
    }
}
