using DynaCluster.Capacity.Metering;
using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Coordinating;

/// <summary>
/// The cluster's balance for the reads or the writes of one table or GSI. It falls by what routers report, and each
/// router is granted a share of it. Units are in halves. Not thread-safe.
/// </summary>
internal sealed class SharedBucket(BucketLimit limit, long createdMs)
{
    /// <summary>The time between two reports while a grant is unlikely to run out.</summary>
    public const int SlowReportMs = 2_000;

    /// <summary>A router that is silent for longer has paused or is cut off, and the others share its part.</summary>
    private const int GrantLifeMs = SlowReportMs + 300;

    /// <summary>A new coordinator adopts a balance only from the reports that arrive so soon after the first.</summary>
    private const int TakeoverMs = 5_000;
    private const int RouterMemoryMs = 300_000;

    private readonly Dictionary<ulong, Router> _routers = [];
    private TokenBucket _tokens = new(limit.Rate, Limits.BurstSeconds, createdMs);
    private BucketLimit _limit = limit;
    private long _adoptedMs = long.MinValue;
    private long? _firstReportMs;
    private long _charged;

    public MinuteLog Minutes { get; } = new();

    public void Advance(BucketLimit now, long nowMs)
    {
        if (now.IsEnforced != _limit.IsEnforced || _limit.Rate == 0)
        {
            _tokens = new TokenBucket(now.Rate, Limits.BurstSeconds, nowMs);
        }

        _limit = now;
        _tokens.Advance(nowMs, now.Rate);
    }

    /// <summary>Continues from the newest balance that an earlier coordinator has told a router.</summary>
    public void Adopt(double balance, long toldMs, long nowMs)
    {
        if (_limit.IsEnforced && toldMs > _adoptedMs && nowMs - (_firstReportMs ?? nowMs) <= TakeoverMs)
        {
            _adoptedMs = toldMs;
            _tokens.Balance = Estimate(balance, toldMs, nowMs) - _charged;
        }
    }

    /// <summary>Counts what a router has added to its totals. A late or repeated report adds nothing.</summary>
    public void Take(ulong process, BucketReport report, long nowMs, ref Minute minute)
    {
        Router router = Find(process, nowMs, seenMs: nowMs - TableMeter.FastReportMs);

        // What another coordinator has answered is already counted.
        BucketTotals known = Highest(router.Totals, report.Answered);
        BucketTotals totals = router.Totals = Highest(known, report.Totals);
        (long halves, long throttled) = (totals.Halves - known.Halves, totals.Throttled - known.Throttled);
        minute.Halves += halves;
        minute.Replicated += totals.ReplicatedHalves - known.ReplicatedHalves;
        minute.Throttled += throttled;

        // A throttled request counts as the cheapest write.
        double seconds = Math.Clamp(nowMs - router.SeenMs, 1, SlowReportMs) / 1000.0;
        (router.Demand, router.SeenMs) = ((halves + (2 * throttled)) / seconds, nowMs);
        if (_limit.IsEnforced)
        {
            long charged = totals.Halves - Math.Clamp(report.FreeHalves, known.Halves, totals.Halves);
            _charged += charged;
            _tokens.Balance -= charged;
        }
        else if (_limit.Rate > 0)
        {
            minute.Excess += Math.Max(0, halves - _tokens.Balance);
            _tokens.Balance = Math.Max(0, _tokens.Balance - halves);
        }
    }

    /// <summary>Grants a share of the balance to the router that has just reported. Shares follow demand.</summary>
    /// <param name="routers">The routers of the cluster, including those that do not use the table yet.</param>
    /// <returns>The grant, and whether it could run out before a slow report.</returns>
    public (BucketGrant Grant, bool IsTight) Grant(ulong process, int routers, long nowMs)
    {
        Router own = _routers[process];
        Router[] others = [.. _routers.Values.Where(one => one != own && nowMs - one.SeenMs <= GrantLifeMs)];
        double demand = own.Demand + others.Sum(static one => one.Demand);
        double share = demand > 0 ? own.Demand / demand : 1.0 / (others.Length + 1);
        double balance = SendBalance(own, routers, nowMs), free = balance - others.Sum(static one => one.Granted);
        bool isAmple = balance > _limit.Rate && (routers > 1 || others.Length > 0);

        // Half of a burst is reserved for routers whose demand has yet to come.
        double halves = balance <= 0 ? balance * Math.Max(share, 1.0 / (others.Length + 1))
            : isAmple ? Math.Min(balance * Math.Max(share, 0.5 / Math.Max(routers, others.Length + 1)), free / 2)
            : Math.Min(balance * share, free);

        // While the balance is positive, each router may start a request.
        halves = balance > 0 ? Math.Max(halves, Math.Min(balance, 1)) : halves;
        own.Granted = Math.Max(0, halves);
        BucketGrant grant = new()
        {
            Halves = halves,
            Balance = balance,
            Share = Math.Max(share, 0.1 / (others.Length + 1)),
            HasMore = isAmple && free > 2 * Math.Min(halves, _limit.Rate),
        };
        return (grant, halves <= 2 * own.Demand * SlowReportMs / 1000);
    }

    /// <summary>Answers an idle router, which takes no part in the sharing.</summary>
    public BucketGrant GrantIdle(ulong process, int routers, long nowMs)
        => new() { Balance = SendBalance(Find(process, nowMs, seenMs: nowMs - GrantLifeMs - 1), routers, nowMs) };

    /// <summary>
    /// Whether the router that was just answered must report even while it is idle. A router that has paused does not
    /// know what the others have spent since, and a new coordinator that heard only its balance would grant those units
    /// again. The last router to use the table therefore reports until no other router can overestimate the balance.
    /// </summary>
    public bool NeedsReportsOf(ulong process, int routers, long nowMs)
    {
        if (routers <= 1)
        {
            return false;
        }

        Router own = _routers[process];
        if (IsUnconfirmed(nowMs))
        {
            return true;
        }

        // A router that this coordinator has not heard may remember any balance from an earlier one.
        double highest = _routers.Count < routers
            ? _limit.Burst
            : _routers.Values.Max(one => Estimate(one.Sent, one.SentMs, nowMs));
        return highest > _tokens.Balance + 1 && _routers.Values.All(one => one.SeenMs <= own.SeenMs);
    }

    /// <summary>The balance now, if nothing has been spent since it was told.</summary>
    private double Estimate(double balance, long toldMs, long nowMs)
        => Math.Min(_limit.Burst, balance + (_limit.Rate * (nowMs - toldMs) / 1000));

    /// <summary>The adopted balance is old, and a router with a newer one has not yet had time to report it. The
    /// coordinator's clock starts at 0.</summary>
    private bool IsUnconfirmed(long nowMs)
        => nowMs < GrantLifeMs && _adoptedMs is > long.MinValue and < -GrantLifeMs;

    /// <returns>The balance for an answer. An unconfirmed one is limited to that of a new bucket.</returns>
    private double SendBalance(Router router, int routers, long nowMs)
    {
        router.SentMs = nowMs;
        return router.Sent = routers > 1 && IsUnconfirmed(nowMs)
            ? Math.Min(_tokens.Balance, Estimate(_limit.Rate, 0, nowMs) - _charged)
            : _tokens.Balance;
    }

    /// <param name="seenMs">For a router that is new.</param>
    private Router Find(ulong process, long nowMs, long seenMs)
    {
        _firstReportMs ??= nowMs;
        if (!_routers.TryGetValue(process, out Router? router))
        {
            foreach (ulong gone in _routers.Where(one => nowMs - one.Value.SeenMs > RouterMemoryMs)
                .Select(static one => one.Key).ToArray())
            {
                _routers.Remove(gone);
            }

            _routers[process] = router = new Router { SeenMs = seenMs };
        }

        return router;
    }

    private static BucketTotals Highest(BucketTotals one, BucketTotals? other) => other is null ? one : new()
    {
        Halves = Math.Max(one.Halves, other.Halves),
        ReplicatedHalves = Math.Max(one.ReplicatedHalves, other.ReplicatedHalves),
        Throttled = Math.Max(one.Throttled, other.Throttled),
    };

    private sealed class Router
    {
        public BucketTotals Totals { get; set; } = new();

        /// <summary>Half units per second in its last round, served and throttled.</summary>
        public double Demand { get; set; }

        /// <summary>What it may still spend without the coordinator's knowledge.</summary>
        public double Granted { get; set; }

        /// <summary>The time of its last report that was not idle.</summary>
        public long SeenMs { get; set; }

        /// <summary>The balance in its last answer.</summary>
        public double Sent { get; set; }

        public long SentMs { get; set; }
    }
}
