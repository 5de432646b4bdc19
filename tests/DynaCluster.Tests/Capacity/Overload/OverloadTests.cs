using DynaCluster.Capacity.HotKeys;
using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Overload;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Keys;
using DynaCluster.Protocol;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Capacity.Overload;

public sealed class OverloadTests
{
    private static readonly TimeSpan s_tenth = TimeSpan.FromMilliseconds(100);
    private static readonly LoadSample s_overloaded =
        new(s_tenth, s_tenth * 0.6, s_tenth, Processors: 1, LargeReads: 0);
    private static readonly LoadSample s_calm = s_overloaded with { DelayMin = default, DelayMax = default };

    private readonly FakeTimeProvider _time = new();
    private readonly CapacityCatalog _catalog;
    private readonly TableMeters _meters;
    private readonly LoadShedder _shedder;
    private bool _isAlone = true;

    public OverloadTests()
    {
        _catalog = new CapacityCatalog(_time);
        _meters = new TableMeters(_catalog.View, _time);
        _shedder = new LoadShedder(_meters, () => _isAlone);
    }

    [Fact]
    public void HazardK09_the_busy_table_is_throttled_more_and_more_until_the_delay_ends()
    {
        (TableMeter busy, TableMeter quiet) = (Table("busy", 0), Table("quiet", 0));
        double[] first = Run(1, s_overloaded, (busy, 2000), (quiet, 20));
        double[] later = Run(5, s_overloaded, (busy, 2000), (quiet, 20));
        Assert.Equal((1, 1), (first[1], later[1]));
        Assert.InRange(first[0], later[0] + 0.2, 0.9);
        Assert.Equal([1, 1], Run(30, s_calm, (busy, 2000), (quiet, 20)));
        Assert.False(_shedder.IsShedding);
    }

    [Fact]
    public void The_quiet_table_is_not_throttled_for_a_moment_in_which_it_alone_was_served()
    {
        (TableMeter busy, TableMeter quiet) = (Table("busy", 0), Table("quiet", 0));
        _isAlone = false;
        Run(3, s_overloaded, (busy, 2000), (quiet, 5));
        Assert.Equal([1], Run(2, s_overloaded with { LargeReads = 20 }, (quiet, 5)));
    }

    [Theory]
    [InlineData(4, 200, 30, true)]
    [InlineData(3, 200, 30, false)]
    [InlineData(4, 100, 30, false)]
    [InlineData(4, 200, 1, false)]
    public void A_short_queue_of_large_reads_is_an_overload_if_busy_processors_make_it_slow(
        int reads, int waitMilliseconds, int delayMilliseconds, bool isThrottled)
    {
        _isAlone = false;
        LoadSample sample = s_calm with
        {
            LargeReads = reads,
            LargeReadWait = TimeSpan.FromMilliseconds(waitMilliseconds),
            DelayMax = TimeSpan.FromMilliseconds(delayMilliseconds),
        };
        Assert.Equal(isThrottled, Run(3, sample, (Table("scanned", 0), 100))[0] < 1);
    }

    [Fact]
    public void A_throttled_table_is_closed_at_once_while_enough_large_reads_wait()
    {
        (TableMeter busy, TableMeter quiet) = (Table("busy", 0), Table("quiet", 0));
        Assert.Equal([1, 1], Admitted(largeReads: 12, busy, quiet));
        Run(1, s_calm with { LargeReads = 16 }, (busy, 2000), (quiet, 20));
        Assert.InRange(Admitted(largeReads: 11, busy)[0], 0.79, 0.81);
        double[] open = Admitted(largeReads: 12, busy, quiet);
        Assert.InRange(open[0], 0.04, 0.06);
        Assert.Equal(1, open[1]);
        Assert.InRange(Run(1, s_calm, (busy, 2000))[0], 0.79, 0.81); // the queue was short only because of those ticks
        Assert.InRange(Run(1, s_calm, (busy, 2000))[0], 0.9, 1);
    }

    [Fact]
    public void The_waiting_pages_of_another_table_do_not_keep_a_table_throttled()
    {
        (TableMeter former, TableMeter scanned) = (Table("former", 0), Table("scanned", 0));
        Run(3, s_overloaded, (former, 2000), (scanned, 20));
        Assert.True(_shedder.IsShedding);
        for (int sample = 0; sample < 15; sample++)
        {
            Admitted(largeReads: 12, former);
            Run(1, s_calm, (former, 20), (scanned, 2000));
        }

        Assert.False(_shedder.IsShedding);
        Assert.Equal([1, 1], Admitted(largeReads: 12, former, scanned));
    }

    [Fact]
    public void HazardK10_a_table_within_its_provision_is_throttled_last()
    {
        double[] open = Run(3, s_overloaded, (Table("large", 30_000), 2000), (Table("small", 100), 1000));
        Assert.Equal(1, open[0]);
        Assert.InRange(open[1], 0, 0.9);
    }

    [Fact]
    public void HazardK14_a_table_that_has_a_single_node_to_itself_is_never_throttled()
    {
        TableMeter table = Table("only", 0);
        Assert.Equal([1], Run(10, s_overloaded, (table, 2000)));
        _isAlone = false;
        Assert.InRange(Run(3, s_overloaded, (table, 2000))[0], 0, 0.9);
    }

    [Fact]
    public void HazardK14_a_delay_that_requests_have_not_caused_throttles_nothing()
    {
        (TableMeter busy, TableMeter quiet) = (Table("busy", 0), Table("quiet", 0));
        Assert.Equal([1, 1], Run(10, s_overloaded with { Processors = 0.1 }, (busy, 2000), (quiet, 20)));
        Assert.Equal([1, 1], Run(10, s_overloaded, (busy, 50), (quiet, 1)));
        Assert.Equal([1, 1], Run(10, s_overloaded with { InlineRequests = 1950 }, (busy, 2000), (quiet, 20)));
    }

    [Fact]
    public void HazardK14_a_burst_is_served_and_only_a_backlog_that_lasts_is_throttled()
    {
        (TableMeter table, _isAlone) = (Table("burst", 0), false);
        LoadSample slow = s_overloaded with { DelayMin = 5 * s_tenth, DelayMax = 5 * s_tenth };
        for (int burst = 0; burst < 10; burst++)
        {
            Assert.Equal([1], Run(4, slow, (table, 50)));
            Assert.Equal([1], Run(1, s_calm, (table, 1)));
        }

        Assert.InRange(Run(25, slow, (table, 50))[0], 0, 0.9);
    }

    [Fact]
    public void HazardK05_K16_only_the_reads_and_writes_of_clients_are_shed()
    {
        TableMeter table = Table("shed", 0);
        table.IsShed = true;
        Target target = new() { Table = table.Definition.Id };
        TransactRequest prepare = new()
        {
            Step = TransactStep.Prepare,
            TryId = ByteString.CopyFrom(1),
            Actions = { new WriteRequest { Target = target } },
        };
        RequestMonitor monitor = new(_meters, new HotKeyTracker(_time));
        Assert.All<IGroupRequest>(
            [new GetRequest { Target = target }, new RangeRequest { Target = target }, prepare, prepare.Actions[0]],
            request => Assert.Equal(ThrottleCause.Overload, monitor.Shed(request)?.Cause));
        Assert.All<IGroupRequest>(
            [
                new TransactRequest(prepare) { Step = TransactStep.Decide }, new SettleRequest(), new OutcomeRequest(),
                new TransactReadRequest { Items = { new GetRequest { Target = target } }, Hold = 1, Release = true },
                new IndexBatchRequest { Table = target.Table },
                new ReplicationRequest { Batch = new() { Target = target } },
                new JournalRequest(), new ItemPageRequest { Table = target.Table }, new SchemaRequest(),
                new ChangesRequest { Table = target.Table }, new TableStatisticsRequest { Target = target },
            ],
            request => Assert.Null(monitor.Shed(request)));
    }

    [Fact]
    public void Strict_mode_limits_one_key_range_and_leaves_the_others_alone()
    {
        Assert.Null(_catalog.Change(new() { Mode = ThroughputMode.Strict }));
        Target target = new() { Table = Table("strict", 0).Definition.Id };
        WriteRequest At(ulong hash)
            => new()
            {
                Target = target,
                Key = ByteString.CopyFrom([.. KeyCodec.HashEdge(target.Table, hash), 1, 0, 1])
            };
        RequestMonitor monitor = new(_meters, new HotKeyTracker(_time));
        int served = 0;
        for (; served < 5000 && monitor.Admit(At(1)) is null; served++)
        {
            monitor.NoteServed(At(1), new WriteResponse { SizeAfter = 100 });
        }

        Assert.Equal((1000, ThrottleCause.KeyRange), (served, monitor.Admit(At(2))?.Cause));
        Assert.Null(monitor.Admit(At(ulong.MaxValue / 4)));
        _time.Advance(TimeSpan.FromMilliseconds(10));
        Assert.Null(monitor.Admit(At(1)));
    }

    private TableMeter Table(string name, long units) => _meters.Find(_catalog.Create(units, name).Id)!;

    /// <returns>For each table, the part of the time in which it was admitted after the last sample.</returns>
    private double[] Run(int samples, LoadSample sample, params (TableMeter Table, int Requests)[] loads)
    {
        for (int round = 0; round < samples; round++)
        {
            foreach (TableMeter table in loads.SelectMany(static one => Enumerable.Repeat(one.Table, one.Requests)))
            {
                table.Count(MeteredOperation.GetItem);
                table.Charge(MeteredOperation.GetItem, 0, isWrite: false, 1);
            }

            _shedder.Decide(sample);
        }

        return Admitted(largeReads: 0, [.. loads.Select(static one => one.Table)]);
    }

    /// <returns>For each table, the part of a hundred ticks in which it was admitted.</returns>
    private double[] Admitted(double largeReads, params TableMeter[] tables)
    {
        bool[][] ticks = [.. Enumerable.Range(0, 100).Select(_ =>
        {
            _shedder.Tick(largeReads);
            return tables.Select(static one => one.Admit(0, isWrite: false) is null).ToArray();
        })];
        return [.. tables.Select((_, at) => ticks.Count(tick => tick[at]) / 100.0)];
    }
}
