namespace DynaCluster.Wan;

/// <summary>Holds every packet that comes out of a device for as long as its way takes, each for itself, so that they
/// may overtake each other, and sends it on. One thread; disposing it ends it, and what it holds is lost.</summary>
public sealed class PacketRelay : IDisposable
{
    private const int LookMilliseconds = 20;

    /// <summary>What comes while so many are delayed is lost, as in a router whose queue is full.</summary>
    private const int DelayedPacketsMax = 32_768;

    private readonly Func<byte[], TimeSpan?> _hold;
    private readonly TunSocket _packets;
    private readonly Thread _thread;
    private volatile bool _stops;

    /// <param name="hold">How long the way of a packet takes; null: it is lost. Only the relay's thread asks.</param>
    public PacketRelay(TunSocket packets, Func<byte[], TimeSpan?> hold)
    {
        _packets = packets;
        _hold = hold;
        _thread = new Thread(Run) { IsBackground = true };
        _thread.Start();
    }

    public void Dispose()
    {
        _stops = true;
        _thread.Join();
        _packets.Dispose();
    }

    private void Run()
    {
        TimeProvider time = TimeProvider.System;
        PriorityQueue<byte[], long> delayed = new();
        double ticks = time.TimestampFrequency / 1000.0;
        while (!_stops)
        {
            int wait = delayed.TryPeek(out _, out long due)
                ? (int)Math.Clamp((due - time.GetTimestamp()) / ticks, 0, LookMilliseconds)
                : LookMilliseconds;
            if (_packets.Receive(wait) is { } packet && delayed.Count < DelayedPacketsMax && _hold(packet) is { } delay)
            {
                delayed.Enqueue(packet, time.GetTimestamp() + (long)(delay.TotalMilliseconds * ticks));
            }

            while (delayed.TryPeek(out byte[]? next, out due) && due <= time.GetTimestamp())
            {
                delayed.Dequeue();
                _packets.Send(next);
            }
        }
    }
}
