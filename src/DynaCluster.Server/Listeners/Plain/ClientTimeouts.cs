using DynaCluster.Model.Flows;
using DynaCluster.Server.Listeners.Loops;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace DynaCluster.Server.Listeners.Plain;

/// <summary>
/// Ends a connection's wait for its client when a deadline has passed. Like Kestrel's own timeouts, the deadline is
/// checked once a second, so setting it starts no timer, and a pause of the server does not count.
/// </summary>
internal sealed class ClientTimeouts : IDisposable
{
    /// <summary>Kestrel's default for bodies in both directions.</summary>
    private const double BytesPerSecondMin = 240;

    /// <summary>The rate while other requests need the memory that a client holds.</summary>
    private const double ContendedBytesPerSecondMin = 64 * 1024;
    private const long Never = long.MaxValue;

    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(5);

    /// <summary>If two checks are further apart, the server was paused.</summary>
    private static readonly TimeSpan s_checkPauseMax = TimeSpan.FromSeconds(1.5);

    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _idle;
    private readonly CancellationTokenSource _request = new();
    private readonly CancellationTokenSource _left = new();
    private readonly LoopConnection _connection;
    private readonly MemoryBudget _memory;
    private readonly Lock _gate = new();
    private long _idleDeadline = Never;
    private long _requestDeadline = Never;
    private long _checkedAt = TimeProvider.System.GetTimestamp();
    private long _paused;
    private long _contendedDeadline = Never;
    private bool _hadInputEnded;
    private bool _isDisposed;

    public ClientTimeouts(LoopConnection connection, TimeProvider time, MemoryBudget memory)
    {
        (_connection, _time, _memory) = (connection, time, memory);
        _idle = CancellationTokenSource.CreateLinkedTokenSource(
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default);
        connection.Features.Get<IConnectionHeartbeatFeature>()?.OnHeartbeat(
            static timeouts => ((ClientTimeouts)timeouts).Check(), this);
    }

    /// <summary>Whether the connection must end after its current request: the listener is stopping, has too many
    /// connections, or has just found this one idle.</summary>
    public bool IsClosing => _idle.IsCancellationRequested;

    /// <summary>Cancelled if the connection is still served a second after the client has closed its output. A client
    /// that closes only that half thus gets the responses that are ready by then.</summary>
    public CancellationToken Left => _left.Token;

    /// <summary>A timestamp of a clock that stands still while the server is paused.</summary>
    public long Now => _time.GetTimestamp() - Volatile.Read(ref _paused);

    /// <summary>The time in which a client must transfer so many bytes.</summary>
    public static TimeSpan AllowedFor(long bytes)
        => TimeSpan.FromSeconds(Math.Max(s_grace.TotalSeconds, bytes / BytesPerSecondMin));

    /// <returns>The token of the wait for the next request, which <see cref="IsClosing"/> also cancels.</returns>
    public CancellationToken BeginIdle(TimeSpan allowed)
    {
        Volatile.Write(ref _idleDeadline, After(Now, allowed));
        return _idle.Token;
    }

    /// <param name="begun">The value of <see cref="Now"/> from which the time counts.</param>
    /// <param name="bytes">What the client must have transferred by then.</param>
    /// <returns>The token of a wait within a request. Once it is cancelled, it stays so.</returns>
    public CancellationToken Begin(long begun, TimeSpan allowed, long bytes = 0)
    {
        TimeSpan contended = s_grace + TimeSpan.FromSeconds(bytes / ContendedBytesPerSecondMin);
        Volatile.Write(ref _contendedDeadline, After(begun, contended));
        Volatile.Write(ref _requestDeadline, After(begun, allowed));
        return _request.Token;
    }

    public void End()
    {
        Volatile.Write(ref _idleDeadline, Never);
        Volatile.Write(ref _requestDeadline, Never);
        Volatile.Write(ref _contendedDeadline, Never);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _idle.Dispose();
            _request.Dispose();
            _left.Dispose();
        }
    }

    private long After(long timestamp, TimeSpan span)
        => timestamp + (long)(span.TotalSeconds * _time.TimestampFrequency);

    private void Check()
    {
        // Kestrel checks in real time, whatever the clock of the timeouts is.
        (long before, _checkedAt) = (_checkedAt, TimeProvider.System.GetTimestamp());
        if (TimeProvider.System.GetElapsedTime(before, _checkedAt) is var gap && gap > s_checkPauseMax)
        {
            Volatile.Write(ref _paused, After(_paused, gap));
        }

        long now = Now;
        CancellationTokenSource? late = now > Volatile.Read(ref _idleDeadline) ? _idle
            : now > Volatile.Read(ref _requestDeadline) ? _request
            : now > Volatile.Read(ref _contendedDeadline) && _memory.IsContended ? _request
            : _hadInputEnded ? _left
            : null;
        _hadInputEnded = _connection.Socket.HasInputEnded;
        if (late is not null)
        {
            lock (_gate)
            {
                (_isDisposed ? null : late)?.Cancel();
            }
        }
    }
}
