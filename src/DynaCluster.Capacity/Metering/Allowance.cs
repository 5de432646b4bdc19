using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Metering;

/// <summary>
/// What this router may spend on the reads or the writes of one table or GSI. Units are in halves. Only
/// <see cref="IsExhausted"/> and <see cref="Left"/> may be used without the lock of the <see cref="TableMeter"/>.
/// </summary>
internal sealed class Allowance(MeterCells cells, bool isWrite)
{
    /// <summary>After a pause, other routers may have used the burst, so a router assumes at most so many seconds of
    /// it until its report is answered.</summary>
    private const double AssumedBurstSeconds = 5;

    /// <summary>A router that is cut off saves up at most so many seconds of its share.</summary>
    private const double CutOffSeconds = 0.4;

    private volatile bool _isExhausted;

    /// <summary>The total up to which the router may spend.</summary>
    private double _granted;

    /// <summary>When no more than this is left, the router asks for more.</summary>
    private double _reserve;
    private double _share = 1;
    private double? _balance;
    private long _free;
    private BucketTotals _answered = new();

    public BucketLimit Limit { get; private set; }

    public bool IsExhausted => _isExhausted;

    /// <summary>The coordinator had more than it granted, so asking again at once is worthwhile.</summary>
    public bool HasMore => _reserve > 0;

    public double Left => Limit.IsEnforced ? Volatile.Read(ref _granted) - Spent : double.MaxValue;

    /// <summary>Whether something was counted that the coordinator has not confirmed.</summary>
    public bool HasNews => !Totals().Equals(_answered);

    private long Spent => cells.Sum(Slots.Spent(isWrite));

    public void SetLimit(BucketLimit limit, int routers)
    {
        if (limit.IsEnforced && !Limit.IsEnforced)
        {
            (_free, _balance, _reserve) = (Spent, null, 0);
            Limit = limit;
            Resume(0, routers);
        }
        else
        {
            Limit = limit;
            _granted = Math.Clamp(_granted, Spent - limit.Burst, Spent + limit.Burst);
        }
    }

    /// <summary>Estimates a grant, when the table is used after a pause or for the first time.</summary>
    /// <param name="seconds">Since the coordinator's last answer.</param>
    public void Resume(double seconds, int routers)
    {
        double balance = _balance is { } told ? Math.Min(Limit.Burst, told + (Limit.Rate * seconds)) : Limit.Rate;
        double assumed = routers == 1 ? balance : Math.Min(balance, AssumedBurstSeconds * Limit.Rate * routers);
        _share = 1.0 / routers;
        _granted = Math.Max(_free, _answered.Halves) + (assumed * _share);
    }

    /// <summary>Continues at the last share of the rate, without burst, while the coordinator does not answer.
    /// </summary>
    public void Continue(double seconds)
    {
        double rate = Limit.Rate * _share;
        (_granted, _reserve) = (Math.Min(_granted + (rate * seconds), Spent + (rate * CutOffSeconds)), 0);
    }

    public BucketReport Report(uint resource)
    {
        BucketReport report = new() { Resource = resource, IsWrite = isWrite, Totals = Totals(), Answered = _answered };
        report.FreeHalves = Limit.IsEnforced ? _free : report.Totals.Halves;
        if (Limit.IsEnforced && _balance is { } balance)
        {
            report.Balance = balance;
        }

        return report;
    }

    /// <param name="grant">Null if the coordinator does not enforce the limit.</param>
    public void Accept(BucketReport report, BucketGrant? grant)
    {
        (_answered, _balance) = (report.Totals, grant?.Balance);
        if (grant is not null)
        {
            _granted = Math.Max(_free, report.Totals.Halves) + grant.Halves;
            (_share, _reserve) = (grant.Share, grant.HasMore ? grant.Halves / 2 : 0);
        }
    }

    /// <summary>Takes only the balance from the answer to an idle report.</summary>
    public void AcceptBalance(BucketGrant? grant) => _balance = grant?.Balance;

    /// <summary>Sums the cells, and either sets the flag or gives each cell a further part of the grant.</summary>
    /// <returns>Whether the grant is used up, or so far that the router should ask for more.</returns>
    public bool Review()
    {
        double left = Left;
        bool isLow = left <= _reserve;
        _isExhausted = left <= 0;
        cells.SetMarks(
            isWrite, !Limit.IsEnforced || _isExhausted ? null : (long)Math.Ceiling(_granted - (isLow ? 0 : _reserve)));
        return isLow;
    }

    private BucketTotals Totals() => new()
    {
        Halves = Spent,
        ReplicatedHalves = cells.Sum(Slots.Halves(MeteredOperation.Replication, isWrite)),
        Throttled = Enum.GetValues<ThrottleCause>().Sum(cause => cells.Sum(Slots.Throttled(cause, isWrite))),
    };
}
