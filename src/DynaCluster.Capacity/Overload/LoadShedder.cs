using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;

namespace DynaCluster.Capacity.Overload;

/// <summary>What <see cref="LoadWatch"/> has measured in about a tenth of a second.</summary>
/// <param name="DelayMin">The shortest time that a callback has waited in the slower of the two queues.</param>
/// <param name="DelayMax">The longest such time.</param>
/// <param name="Processors">How many processors this process has kept busy on average.</param>
/// <param name="LargeReads">The pieces of large reads that wait, for each processor.</param>
internal readonly record struct LoadSample(
    TimeSpan Duration, TimeSpan DelayMin, TimeSpan DelayMax, double Processors, double LargeReads)
{
    /// <summary>The requests that have run on <see cref="SocketThreads"/>, and so were not delayed.</summary>
    public long InlineRequests { get; init; }

    /// <summary>How long the waiting large reads need to start, at the rate of this sample.</summary>
    public TimeSpan LargeReadWait { get; init; }
}

/// <summary>
/// Decides which tables an overloaded node throttles: those above their fair share, for a growing part of the time.
/// Shares follow provisioned units, so a table within its provision is throttled last. Not thread-safe.
/// </summary>
internal sealed class LoadShedder(TableMeters meters, Func<bool> isAlone)
{
    public static readonly TimeSpan Overloaded = TimeSpan.FromMilliseconds(50);
    public static readonly TimeSpan Calm = TimeSpan.FromMilliseconds(20);

    /// <summary>With less, other processes cause the delay, and throttling would not shorten it.</summary>
    private const double BusyProcessors = 0.25;

    /// <summary>A delay in which fewer requests were started is no backlog of requests, but for example a collection
    /// or a compilation.</summary>
    private const int BacklogRequests = 128;

    /// <summary>A backlog that ends within so many requests is a burst, for example of clients that connect at once.
    /// Serving it takes less time than their retries would.</summary>
    private const int BurstRequests = 1024;
    private const int LargeReadsOverloaded = 16;

    /// <summary>Enough to keep the processors busy until the next tick. More would only be late, or be dropped for lack
    /// of memory after they have been read.</summary>
    private const int LargeReadsEnough = 12;
    private const double OpenMin = 0.05;

    /// <summary>A page can wait twice, to be read and to be encoded, and clients give up after about a second.
    /// </summary>
    private static readonly TimeSpan s_largeReadWaitMax = TimeSpan.FromMilliseconds(150);

    private readonly Dictionary<TableMeter, Share> _shares = [];

    /// <summary>The requests that have been started from the queues since the delay began.</summary>
    private long _delayedRequests;

    public bool IsShedding => meters.IsShedding;

    public void Decide(LoadSample sample)
    {
        Share[] active = [.. meters.All.Select(meter => Measure(meter, sample))
            .Where(static share => share.Requests > 0 || share.Load > 0)];
        long queued = Math.Max(0, active.Sum(static share => share.Requests) - sample.InlineRequests);
        double backlog = queued * (sample.DelayMin / sample.Duration);
        bool isDelayed = IsShedding || (sample.DelayMin > Calm && sample.Processors >= BusyProcessors);
        _delayedRequests = isDelayed ? _delayedRequests + queued : 0;
        bool isOverloaded = sample.Processors >= BusyProcessors && (active.Length > 1 || !isAlone())
            && ((sample.DelayMin > Overloaded && backlog >= BacklogRequests && _delayedRequests > BurstRequests)
                || sample.LargeReads >= LargeReadsOverloaded || AreLargeReadsLate(sample));
        Share[] busy = [.. AboveFairShare(active)];
        if (isOverloaded)
        {
            foreach (Share share in busy)
            {
                share.Open = Math.Max(OpenMin, share.Open * 0.8);
            }
        }
        else if (sample.Processors < BusyProcessors || (active.Length <= 1 && isAlone()))
        {
            Reopen(_shares.Values);
        }
        else if (sample.DelayMax < Calm && sample.LargeReads < LargeReadsOverloaded / 2)
        {
            Reopen(_shares.Values.Where(static share => !share.WasHeld));
        }

        foreach (Share share in _shares.Values)
        {
            (share.IsBusy, share.WasHeld) = (false, false);
        }

        foreach (Share share in busy)
        {
            share.IsBusy = true;
        }

        foreach (TableMeter gone in _shares.Keys.Except(meters.All).ToArray())
        {
            _shares.Remove(gone);
        }

        meters.IsShedding = _shares.Values.Any(static share => share.Open < 1);
    }

    /// <summary>Opens or closes each throttled table for the next few milliseconds.</summary>
    /// <param name="largeReads">The pages that wait now to be read, encoded or sent, for each processor. A whole sample
    /// would admit far too many before the next decision.</param>
    public void Tick(double largeReads)
    {
        foreach ((TableMeter meter, Share share) in _shares)
        {
            if (share.Open < 1 || meter.IsShed)
            {
                bool isHeld = largeReads >= LargeReadsEnough && share is { IsBusy: true, Open: < 1 };
                share.WasHeld |= isHeld;
                share.Credit += isHeld ? OpenMin : share.Open;
                meter.IsShed = share.Credit < 1;
                share.Credit -= meter.IsShed ? 0 : 1;
            }
        }
    }

    private static void Reopen(IEnumerable<Share> shares)
    {
        foreach (Share share in shares)
        {
            share.Open = Math.Min(1, (share.Open * 1.15) + 0.01);
        }
    }

    /// <summary>If callbacks are prompt, the reads wait for the disk, and throttling would not help the others.
    /// </summary>
    private static bool AreLargeReadsLate(LoadSample sample) => sample.LargeReads >= LargeReadsOverloaded / 4
        && sample.LargeReadWait > s_largeReadWaitMax && sample.DelayMax > Calm;

    private static IEnumerable<Share> AboveFairShare(Share[] active)
    {
        // An on-demand table weighs as much as the average provisioned one.
        double usual =
            active.Where(static one => one.Units > 0).Select(static one => one.Units).DefaultIfEmpty(1).Average();
        double WeightOf(Share share) => share.Units > 0 ? share.Units : usual;
        double loadPerWeight = active.Sum(static one => one.Load) / active.Sum(WeightOf);

        // A table with a tiny provision is not the cause of an overload unless it has a noticeable part of the load.
        double noticeable = active.Sum(static one => one.Load) / (10.0 * active.Length);
        return active.Where(share => share.Load >= Math.Max(noticeable, 0.99 * loadPerWeight * WeightOf(share)));
    }

    private Share Measure(TableMeter meter, LoadSample sample)
    {
        (long requests, long load) = (0, 0);
        foreach (MeterCells cells in meter.Resources.Select(static one => one.Cells))
        {
            long remote = cells.Sum(Slots.RemoteLoad), own = 0, throttled = 0;
            for (MeteredOperation operation = 0; operation < MeteredOperation.GetRecords; operation++)
            {
                own += cells.Sum(Slots.Requests(operation));
                throttled += cells.Sum(Slots.Throttled(operation));
            }

            requests += own + (remote / (2 * RequestMonitor.RequestLoad));
            load += remote + (RequestMonitor.RequestLoad * Math.Max(0, own - throttled))
                + cells.Sum(Slots.Spent(isWrite: false)) + cells.Sum(Slots.Spent(isWrite: true));
        }

        if (!_shares.TryGetValue(meter, out Share? share))
        {
            _shares[meter] = share = new Share();
        }

        share.Requests = requests - share.Totals.Requests;
        share.Load =
            sample.Processors < BusyProcessors ? 0 : Math.Max(0, load - share.Totals.Load) + (share.Load * 3 / 4);
        share.Totals = (requests, load);
        share.Units = share.Load == 0 ? 0 : CapacityResource.AllOf(meter.Definition)
            .Sum(static one => (double)one.Units(isWrite: false) + one.Units(isWrite: true));
        return share;
    }

    private sealed class Share
    {
        public (long Requests, long Load) Totals { get; set; }

        /// <summary>In the last sample, throttled ones included.</summary>
        public long Requests { get; set; }

        /// <summary>The work done in the last few busy samples, in the measure of half units. In a single sample, the
        /// busiest table may have been closed or waiting all the time.</summary>
        public long Load { get; set; }

        /// <summary>Provisioned; 0 on demand.</summary>
        public double Units { get; set; }

        /// <summary>The part of the time in which requests are admitted.</summary>
        public double Open { get; set; } = 1;

        public double Credit { get; set; }

        /// <summary>Whether the table was above its fair share at the last decision.</summary>
        public bool IsBusy { get; set; }

        /// <summary>Whether a tick has closed it for the waiting pages since then.</summary>
        public bool WasHeld { get; set; }
    }
}
