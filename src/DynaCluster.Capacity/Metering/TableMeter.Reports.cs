using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Metering;

/// <summary>The table's reports to its coordinator, which are made while the table is in use, and afterwards for as
/// long as the coordinator asks for them.</summary>
public sealed partial class TableMeter
{
    /// <summary>The time between two reports while a grant could run out.</summary>
    internal const int FastReportMs = 200;

    /// <summary>The shortest time between two reports.</summary>
    private const int ReportGapMs = 10;

    private volatile bool _isActive;
    private int _routers = 1;
    private bool _isReporting;
    private bool _keepsReporting;
    private ulong _coordinator;

    // These times are in milliseconds of the owner's monotonic clock.
    private long _dueMs;
    private long _sentMs = int.MinValue;
    private long _answeredMs;
    private long _grantedMs;

    internal long DueMs => Volatile.Read(ref _dueMs);

    private IEnumerable<(uint Resource, Allowance Allowance)> Allowances => _resources.SelectMany(
        static one => (IEnumerable<(uint, Allowance)>)[(one.Id, one[isWrite: false]), (one.Id, one[isWrite: true])]);

    /// <summary>Called when the table is due. The report must be passed to <see cref="Accept"/>.</summary>
    /// <returns>Null if the last report is still unanswered, or if the table is no longer in use.</returns>
    internal TableReport? TakeReport()
    {
        lock (_lock)
        {
            long now = _owner.NowMs;
            Volatile.Write(ref _dueMs, now + FastReportMs);
            if (_isReporting)
            {
                Continue(now);
                return null;
            }

            bool isIdle = !Allowances.Any(static one => one.Allowance.HasNews) && TryRest();
            if (isIdle && !_keepsReporting)
            {
                return null;
            }

            (_isReporting, _sentMs) = (true, now);
            return new TableReport
            {
                Table = Definition.Id,
                Coordinator = _coordinator,
                AnswerAgeMs = now - _answeredMs,
                IsIdle = isIdle,
                Buckets = { Allowances.Select(static one => one.Allowance.Report(one.Resource)) },
            };
        }
    }

    /// <param name="grant">Null if the coordinator has not answered, or does not know the table.</param>
    internal void Accept(TableReport report, TableGrant? grant)
    {
        lock (_lock)
        {
            long now = _owner.NowMs;
            _isReporting = false;
            if (grant is null)
            {
                Continue(now);
                return;
            }

            (_coordinator, _answeredMs, _grantedMs) = (grant.Coordinator, now, now);
            _keepsReporting = grant.KeepReporting;
            long waitMs = report.IsIdle && _isActive ? ReportGapMs : grant.NextReportMs; // a request came meanwhile
            foreach (BucketReport bucket in report.Buckets.Where(one => Of(one.Resource).Id == one.Resource))
            {
                Allowance allowance = Of(bucket.Resource)[bucket.IsWrite];
                BucketGrant? own =
                    grant.Buckets.FirstOrDefault(
                        one => one.Resource == bucket.Resource && one.IsWrite == bucket.IsWrite);
                if (report.IsIdle)
                {
                    allowance.AcceptBalance(own);
                    continue;
                }

                allowance.Accept(bucket, own);
                if (own is null && allowance.Limit.IsEnforced) // the coordinator's catalog is behind
                {
                    allowance.Continue(FastReportMs / 1000.0);
                    waitMs = FastReportMs;
                }
            }

            // A table without limits reports when a minute ends, so that its units count for the right one.
            Volatile.Write(ref _dueMs, now + Math.Min(waitMs, _owner.MsToNextMinute));
            ReviewAll();
        }
    }

    /// <summary>Makes the next report due at a time at the latest.</summary>
    internal void ReportBy(long dueMs)
    {
        lock (_lock)
        {
            if (_isActive && !_isReporting && dueMs < _dueMs)
            {
                Volatile.Write(ref _dueMs, dueMs);
                _owner.Changed.Set();
            }
        }
    }

    private void Activate()
    {
        lock (_lock)
        {
            if (_isActive)
            {
                return;
            }

            long now = _grantedMs = _owner.NowMs;
            foreach ((_, Allowance allowance) in Allowances)
            {
                allowance.Resume((now - _answeredMs) / 1000.0, _routers);
                allowance.Review();
            }

            // The first request has not been charged yet. If it uses up the estimate, the report is made earlier.
            Volatile.Write(ref _dueMs, now + ReportGapMs);
            _isActive = true;
            _owner.SetActive(this, isActive: true);
            _owner.Changed.Set(); // the reporter may be waiting for a later idle report of this table
        }
    }

    /// <returns>False if a request was charged meanwhile.</returns>
    private bool TryRest()
    {
        _isActive = false;
        Interlocked.MemoryBarrier(); // a request adds and then reads the flag; here the order is the opposite
        _isActive = Allowances.Any(static one => one.Allowance.HasNews);
        _owner.SetActive(this, _isActive || _keepsReporting);
        return !_isActive;
    }

    private void Continue(long now)
    {
        foreach ((_, Allowance allowance) in Allowances)
        {
            allowance.Continue((now - _grantedMs) / 1000.0);
            allowance.Review();
        }

        _grantedMs = now;
    }

    private void ReviewAll()
    {
        foreach ((_, Allowance allowance) in Allowances)
        {
            Review(allowance);
        }
    }

    private void Review(Allowance allowance)
    {
        lock (_lock)
        {
            if (allowance.Review())
            {
                ReportBy(_sentMs + (allowance.HasMore ? ReportGapMs : FastReportMs));
            }
        }
    }
}
