using DynaCluster.Protocol;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Simulation.Disks;

/// <summary>
/// What of one node survives the end of its process: the log's journal as far as it is synced (and, by chance, some
/// of the rest, torn anywhere), and each group's state as of its last flush.
/// </summary>
public sealed class SimulatedDisk(SimulatedWorld world)
{
    private const int SyncMicrosecondsMin = 50;
    private const int SyncMicrosecondsMax = 5000;

    private readonly SortedDictionary<(uint Group, string Folder), MemoryEngine> _engines = [];
    private byte[] _journal = [];
    private int _journalLength;
    private int _syncedLength;

    /// <summary>From now on every sync fails, as on a disk that broke.</summary>
    public bool SyncFails { get; set; }

    /// <summary>Added to every sync, as on a disk that others keep busy.</summary>
    public TimeSpan SyncDelay { get; set; }

    /// <summary>While it is set, no sync completes.</summary>
    public bool Hangs { get; set; }

    /// <summary>Replaces the files dynacluster.checks.</summary>
    public Dictionary<(uint Group, string Folder), ReplicaChecks> Checks { get; } = [];

    /// <summary>Replaces the file node.runs.</summary>
    public StoredRuns Runs { get; private set; } = new();

    /// <summary>The last save of that file, for the checker of clones.</summary>
    public DiskMoment Moment { get; private set; } = new(null, []);

    /// <summary>Replaces the file node.rebuild.</summary>
    public RebuildPlan? Rebuild { get; set; }

    public bool HasDamagedState => _engines.Values.Any(static engine => engine.DamagedFamily is not null);

    /// <summary>A bit of it changed and no new disk is in its place yet.</summary>
    public bool IsDamaged { get; private set; }

    public long SyncCount { get; private set; }

    /// <summary>What the log wrote, synced or not.</summary>
    internal ReadOnlySpan<byte> Journal => _journal.AsSpan(0, _journalLength);

    /// <summary>A group's state as a process that starts finds it; the group's other folders go.</summary>
    public MemoryEngine OpenEngine(uint group, string folder = "")
    {
        foreach ((uint Group, string Folder) other in _engines.Keys.ToArray())
        {
            if (other.Group == group && other.Folder != folder)
            {
                _engines.Remove(other);
            }
        }

        bool known = _engines.TryGetValue((group, folder), out MemoryEngine? before);
        MemoryEngine engine = known && before is not null ? before.Crash() : new MemoryEngine();
        _engines[(group, folder)] = engine;
        return engine;
    }

    /// <summary>Keeps all that the stores have written, as if they had flushed just before the crash.</summary>
    public void FlushStates()
    {
        foreach ((uint, string) key in _engines.Keys.ToArray())
        {
            _engines[key] = _engines[key].Copy();
        }
    }

    public bool HasState(uint group) => _engines.Keys.Any(key => key.Group == group);

    public void DeleteState(uint group)
    {
        foreach ((uint Group, string Folder) key in _engines.Keys.Where(key => key.Group == group).ToArray())
        {
            _engines.Remove(key);
            Checks.Remove(key);
        }
    }

    /// <summary>A fetched state in a folder of its own, all of it durable.</summary>
    public void Store(uint group, string folder, MemoryEngine state) => _engines[(group, folder)] = state;

    /// <summary>As a new disk in place of this one.</summary>
    public void Empty()
    {
        _engines.Clear();
        Checks.Clear();
        (_journalLength, _syncedLength) = (0, 0);
        (IsDamaged, Runs, Moment) = (false, new(), new(null, []));
    }

    /// <summary>Makes this disk an atomic snapshot of another one, with what a power cut would leave of that.</summary>
    public void CopyFrom(SimulatedDisk other)
    {
        Empty();
        Append(other._journal.AsSpan(0, other._syncedLength));
        (_syncedLength, Runs, Moment, Rebuild) = (_journalLength, other.Runs, other.Moment, other.Rebuild);
        foreach (((uint, string) key, MemoryEngine engine) in other._engines)
        {
            _engines[key] = engine.Crash();
        }
    }

    /// <summary>A crash during the save leaves either the old or the new file.</summary>
    /// <param name="seen">The moments of other disks that the process has heard of.</param>
    public async Task SaveRunsAsync(StoredRuns runs, IReadOnlyList<DiskMoment> seen, TimeProvider time)
    {
        bool isEarly = world.Random.Next(2) == 0;
        await (isEarly ? Task.CompletedTask : WaitForSyncAsync(time));
        if (SyncFails)
        {
            throw new IOException("Input/output error");
        }

        (Runs, Moment) = (runs, new DiskMoment(Moment, seen));
        await (isEarly ? WaitForSyncAsync(time) : Task.CompletedTask);
    }

    /// <summary>Changes a bit of something that is synced, where whoever opens the log has to notice.</summary>
    /// <returns>False: nothing is synced yet.</returns>
    public bool Damage()
    {
        List<(int At, int Length)> bodies = SimulatedLogStore.Bodies(Journal[.._syncedLength]);
        if (bodies.Count == 0)
        {
            return false;
        }

        (int at, int length) = bodies[world.Random.Next(bodies.Count)];
        CorruptJournal(at + world.Random.Next(length));
        IsDamaged = true;
        return true;
    }

    /// <summary>Power loss or kill: unsynced bytes of the journal stay, go, or are torn in the middle.</summary>
    public void Crash()
    {
        int unsynced = _journalLength - _syncedLength;
        int kept = world.Random.Next(3) switch
        {
            0 => 0,
            1 => unsynced,
            _ => world.Random.Next(unsynced + 1),
        };
        _journalLength = _syncedLength + kept;
        _syncedLength = _journalLength;
        world.Trace.Add($"disk keeps {kept} of {unsynced} unsynced bytes");
    }

    /// <summary>Returns an action that discards everything written from now on, as a volatile write cache does in a
    /// power cut. Call that while the node is down.</summary>
    public Action BeginForgetting()
    {
        int length = _syncedLength;
        var flushed = _engines.ToDictionary(static one => one.Key, static one => one.Value.Crash());
        return () =>
        {
            Shorten(length);
            foreach (((uint, string) key, MemoryEngine engine) in flushed)
            {
                _engines[key] = engine;
            }
        };
    }

    /// <summary>Waits as long as a sync does, without making anything durable.</summary>
    public async Task WaitForSyncAsync(TimeProvider time)
    {
        int microseconds = world.Random.Next(SyncMicrosecondsMin, SyncMicrosecondsMax);
        await Task.Delay(TimeSpan.FromMicroseconds(microseconds) + SyncDelay, time);
        while (Hangs)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), time);
        }
    }

    /// <summary>Changes one bit of the journal, as a failing disk does.</summary>
    public void CorruptJournal(int at) => _journal[at] ^= 1;

    internal void Append(ReadOnlySpan<byte> bytes)
    {
        if (_journal.Length - _journalLength < bytes.Length)
        {
            Array.Resize(ref _journal, Math.Max(_journal.Length * 2, _journalLength + bytes.Length));
        }

        bytes.CopyTo(_journal.AsSpan(_journalLength));
        _journalLength += bytes.Length;
    }

    /// <summary>Cuts off a torn tail that recovery found.</summary>
    internal void Shorten(int length)
    {
        _journalLength = length;
        _syncedLength = Math.Min(_syncedLength, length);
    }

    /// <summary>Everything appended before the call is durable when it completes.</summary>
    internal async Task SyncAsync(TimeProvider time)
    {
        int target = _journalLength;
        await WaitForSyncAsync(time);
        if (SyncFails)
        {
            throw new IOException("Input/output error");
        }

        SyncCount++;
        _syncedLength = Math.Max(_syncedLength, target);
    }
}
