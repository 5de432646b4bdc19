using DynaCluster.Protocol;

namespace DynaCluster.Placement.Runs;

/// <summary>One process's view of the file node.runs: its own run record, and what it has recorded. Thread-safe.
/// </summary>
/// <param name="stored">The file's content at the start.</param>
/// <param name="run">A random id of this process; not 0.</param>
/// <param name="save">Replaces the file durably, or throws an <see cref="IOException"/>.</param>
#pragma warning disable CA1001 // a semaphore whose wait handle is never requested holds nothing to release
public sealed class RunLedger(StoredRuns stored, ulong run, Func<StoredRuns, Task> save)
#pragma warning restore CA1001
{
    /// <summary>The runs that a run record keeps, and the most that it keeps while a member has not seen the last one.
    /// </summary>
    public const int RunsKept = 32;
    private const int RunsMax = 10_000;

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _saving = new(1);
    private volatile StoredRuns _current = stored;
    private volatile StoredRuns _saved = stored;
    private volatile RunHistory? _counted;
    private volatile bool _isRecorded;
    private long _begunSaves;
    private long _lastGoodSave;
    private bool _isClosed;
    private int _isTickDue;

    public ulong Run => run;

    /// <summary>The previous process did not stop cleanly.</summary>
    public bool WasInterrupted { get; } = stored.IsRunning;

    /// <summary>Another process has served from this data directory.</summary>
    public bool HasRunBefore { get; init; }

    /// <summary>It is shared and must not be modified. Its own run record is always one that has been saved.</summary>
    public StoredRuns Current => _current;

    public bool HasUnsavedChanges => !_current.Equals(_saved);

    /// <summary>This node's run record, if it has one, and those of the cluster's other nodes.</summary>
    public IReadOnlyList<RunHistory> Records
        => _current is { Own: { } own } all ? [own, .. all.Others] : _current.Others;

    /// <summary>Changes a copy of the content, which the next save stores.</summary>
    public void Change(Action<StoredRuns> change)
    {
        lock (_gate)
        {
            StoredRuns next = _current.Clone();
            change(next);
            _current = next;
        }
    }

    /// <summary>From now on, each save adds this run to the node's run record, or raises its count.</summary>
    /// <param name="identity">The node's incarnation, id and address.</param>
    public void BeginCounting(RunHistory identity) => _counted = identity;

    /// <summary>Every member has seen this run, so older ones may be dropped (hazard X12).</summary>
    public void NoteRecorded() => _isRecorded = true;

    /// <summary>Holds the node from now on, unless an operator has lifted this retirement.</summary>
    public void Retire(Retirement retirement) => Change(all
        => all.Retirement = retirement.AtMs > all.LiftedAtMs ? retirement : all.Retirement);

    /// <summary>Completes after a save that began after the call. Concurrent callers share one.</summary>
    /// <returns>False if the disk rejected it. The run record then stays as it is, which no peer can object to.
    /// </returns>
    public Task<bool> SaveAsync() => SaveAsync(closes: false);

    /// <summary>The periodic save. Only these tell how long a run has lasted, because others follow the load.</summary>
    /// <inheritdoc cref="SaveAsync()" path="/returns"/>
    public Task<bool> TickAsync()
    {
        Volatile.Write(ref _isTickDue, 1);
        return SaveAsync();
    }

    /// <summary>Saves for the last time, and notes that the process has stopped cleanly.</summary>
    public Task CloseAsync() => SaveAsync(closes: true);

    private async Task<bool> SaveAsync(bool closes)
    {
        long wanted = Volatile.Read(ref _begunSaves) + 1;
        await _saving.WaitAsync();
        try
        {
            if (!_isClosed && (closes || _lastGoodSave < wanted))
            {
                _isClosed = closes;
                long number = Interlocked.Increment(ref _begunSaves);
                StoredRuns next = _current.Clone();
                next.IsRunning &= !closes;
                next.Own = _counted is { } identity ? Advance(next.Own, identity) : next.Own;
                await save(next);
                Change(all => all.Own = _counted is null ? all.Own : next.Own);
                (_saved, _lastGoodSave) = (next, number);
            }

            return _lastGoodSave >= wanted;
        }
        catch (IOException)
        {
            return false;
        }
        finally
        {
            _saving.Release();
        }
    }

    private RunHistory Advance(RunHistory? before, RunHistory identity)
    {
        List<NodeRun> runs = [.. before?.Runs ?? []];
        if (runs is not [.., var last] || last.Id != run)
        {
            runs.Add(new NodeRun { Number = (runs.LastOrDefault()?.Number ?? 0) + 1, Id = run });
        }

        runs[^1].Count++;
        runs[^1].ExtraCount += Interlocked.Exchange(ref _isTickDue, 0) == 0 ? 1u : 0u;
        return new RunHistory(identity)
        {
            Era = before?.Era ?? 0,
            Runs = { runs.TakeLast(_isRecorded ? RunsKept : RunsMax) },
        };
    }
}
