using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Node.Transactions;

/// <summary>
/// Delays writes to items that a TransactGetItems over several groups could not read between two writes. A hold only
/// gives the reader a chance: it still checks that nothing changed between two rounds. Holds therefore live in memory,
/// and losing one is harmless. Readers that come later join a hold without extending it, so a write waits for
/// <see cref="ReadHoldDuration"/> at most. Thread-safe.
/// </summary>
internal sealed class ReadHolds(TimeProvider time, ClusterTiming timing)
{
    /// <summary>The longest time that a write waits for a transaction that reads its item.</summary>
    internal static readonly TimeSpan ReadHoldDuration = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private readonly Dictionary<ByteString, Hold> _holds = [];
    private volatile bool _isAny;

    /// <summary>False if no write has to wait.</summary>
    public bool IsAny => _isAny;

    public void Take(ulong reader, IEnumerable<GetRequest> items)
    {
        lock (_gate)
        {
            RemoveEnded();
            foreach (GetRequest item in items)
            {
                if (!_holds.TryGetValue(item.Key, out Hold? hold))
                {
                    // The request's bytes may be pooled.
                    _holds.Add(ByteString.CopyFrom(item.Key.Span), hold = new Hold(time.GetTimestamp()));
                }

                hold.Readers.Add(reader);
            }

            _isAny = true;
        }
    }

    public void Release(ulong reader, IEnumerable<GetRequest> items)
    {
        lock (_gate)
        {
            foreach (GetRequest item in items)
            {
                _holds.GetValueOrDefault(item.Key)?.Readers.Remove(reader);
            }

            RemoveEnded();
        }
    }

    /// <summary>Completes when the holds that these items have now have ended.</summary>
    public async Task WaitAsync(IEnumerable<WriteRequest> writes, CancellationToken token)
    {
        Hold[] holds;
        lock (_gate)
        {
            RemoveEnded();
            holds = [.. writes.Select(write => _holds.GetValueOrDefault(write.Key)).OfType<Hold>()];
        }

        foreach (Hold hold in holds)
        {
            TimeSpan left = TimeLeft(hold);
            try
            {
                await hold.Ended.Task.OnContext().WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, time, token);
            }
            catch (TimeoutException)
            {
                // The reader is slow or gone.
            }
        }
    }

    private TimeSpan TimeLeft(Hold hold) => timing.Scale(ReadHoldDuration) - time.GetElapsedTime(hold.Began);

    private void RemoveEnded()
    {
        foreach ((ByteString key, Hold hold) in _holds)
        {
            if (hold.Readers.Count == 0 || TimeLeft(hold) <= TimeSpan.Zero)
            {
                _holds.Remove(key);
                hold.Ended.TrySetResult();
            }
        }

        _isAny = _holds.Count > 0;
    }

    private sealed record Hold(long Began)
    {
        public HashSet<ulong> Readers { get; } = [];

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
