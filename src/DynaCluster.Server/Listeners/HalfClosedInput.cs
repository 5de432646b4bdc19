using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// A connection's input, which reports its end only after the last byte is examined. A client that half-closes the
/// connection after its last request therefore receives all responses.
/// </summary>
/// <remarks>Kestrel drops requests that it reads together with the end of input, and responses that are in progress at
/// that time.</remarks>
internal sealed class HalfClosedInput(PipeReader input) : PipeReader
{
    private ReadOnlySequence<byte> _read;
    private long _seen; // bytes examined but not consumed: the reader needs more

    public static void Attach(ConnectionContext connection)
    {
        // A disconnected client is detected when its response is sent.
        connection.ConnectionClosed = CancellationToken.None;
        connection.Transport = new Pipes(new HalfClosedInput(connection.Transport.Input), connection.Transport.Output);
    }

    public override bool TryRead(out ReadResult result)
    {
        bool read = input.TryRead(out result);
        result = read ? Take(result) : result;
        return read;
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        ValueTask<ReadResult> reading = input.ReadAsync(cancellationToken);
        return reading.IsCompletedSuccessfully ? new(Take(reading.Result)) : WaitAsync(reading);
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        _seen = examined.Equals(_read.End) ? _read.Slice(consumed).Length : 0;
        _read = default;
        input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> WaitAsync(ValueTask<ReadResult> reading) => Take(await reading);

    private ReadResult Take(ReadResult result)
    {
        _read = result.Buffer;
        return result.IsCompleted && _read.Length > _seen ? new ReadResult(_read, result.IsCanceled, false) : result;
    }

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
