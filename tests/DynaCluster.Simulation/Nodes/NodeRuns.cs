using DynaCluster.Model;
using DynaCluster.Node.Runs;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;

namespace DynaCluster.Simulation.Nodes;

/// <summary>One process's real <see cref="RunGuard"/> on its simulated disk, and a replacement for <c>RunGate</c>.
/// </summary>
internal sealed class NodeRuns
{
    private static readonly TimeSpan s_streamSilence = Limits.LinkPingDelay + Limits.LinkPingDuration;

    /// <summary>The process handles a response a few steps after it has arrived.</summary>
    private static readonly TimeSpan s_handling = TimeSpan.FromMilliseconds(10);

    private readonly Dictionary<ulong, (CancellationToken Revoked, long UsedAt)> _streams = [];
    private readonly List<(DiskMoment Moment, long At)> _seen = [];
    private readonly TimeProvider _time;
    private readonly NodeControl _control;

    public NodeRuns(SimulatedDisk disk, ulong run, TimeProvider time, NodeControl control)
    {
        (_time, _control) = (time, control);
        Ledger = new RunLedger(disk.Runs, run, async runs =>
        {
            DiskMoment[] seen =
                [.. _seen.TakeWhile(one => time.GetElapsedTime(one.At) > s_handling).Select(static one => one.Moment)];
            await disk.SaveRunsAsync(runs, seen, time);
            _seen.RemoveRange(0, seen.Length);
            Reported = runs.Own is null ? null : disk.Moment;
        });
    }

    public RunLedger Ledger { get; }

    public RunGuard Guard => _control.Member.Guard;

    /// <summary>The last save that this process has completed with a run record; null if there is none.</summary>
    private DiskMoment? Reported { get; set; }

    /// <summary>A stream stays open without a new check, until it is revoked or has been silent for too long.</summary>
    /// <param name="run">The caller's; 0 for a node that is joining.</param>
    public bool Accepts(ulong run)
    {
        if (run == 0)
        {
            return Guard.Exchange.IsAdmitted;
        }

        CancellationToken? revoked = _streams.TryGetValue(run, out (CancellationToken Revoked, long UsedAt) open)
            && !open.Revoked.IsCancellationRequested && _time.GetElapsedTime(open.UsedAt) < s_streamSilence
            ? open.Revoked
            : Guard.Exchange.Accept(run);
        if (revoked is { } token)
        {
            _streams[run] = (token, _time.GetTimestamp());
        }

        return revoked is not null;
    }

    /// <returns>The response, and the moment of this disk that it tells of.</returns>
    public (Greeting Response, DiskMoment? Moment) Respond(Greeting caller)
        => (Guard.Exchange.Respond(caller), Guard.Exchange.IsAdmitted ? Reported : null);

    /// <summary>Notes that a response has arrived. A node that is held records nothing.</summary>
    public void NoteSeen(DiskMoment? moment)
    {
        if (moment is not null && Guard.Exchange.IsAdmitted)
        {
            _seen.Add((moment, _time.GetTimestamp()));
        }
    }
}
