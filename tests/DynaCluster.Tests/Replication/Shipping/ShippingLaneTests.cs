using System.Threading.Channels;
using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Replication;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Receiving;
using DynaCluster.Replication.Shipping;
using DynaCluster.Replication.Sync;
using DynaCluster.Replication.Telemetry;

namespace DynaCluster.Tests.Replication.Shipping;

/// <summary>One lane between a group and a region that the test speaks for.</summary>
public sealed class ShippingLaneTests : IAsyncLifetime
{
    private readonly ReplicationBed _bed = new();
    private readonly Channel<Asked> _asked = Channel.CreateUnbounded<Asked>();
    private readonly Channel<DeliveryRequest> _delivered = Channel.CreateUnbounded<DeliveryRequest>();
    private readonly CancellationTokenSource _stop = new();
    private readonly RegionLinks _links;
    private readonly ReplicationMetrics _metrics = new(static () => []);
    private DeliveryVerdict _verdict = DeliveryVerdict.Taken;
    private Task _running = Task.CompletedTask;

    public ShippingLaneTests()
    {
        _links = new RegionLinks(_bed.Parts.Connect);
        _links.Follow(_bed.Catalog.Current);
        _bed.Groups.OnReplicate = AskAsync;
        _bed.Other.OnDeliver = delivery =>
        {
            DeliveryResponse response = new() { Verdict = _verdict }; // a test may change it once it sees the delivery
            _delivered.Writer.TryWrite(delivery);
            return response;
        };
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private RegionLink Link => _links.Find(ReplicationBed.There)!; // it is in the catalog

    public ValueTask InitializeAsync()
    {
        LaneParts parts = new(
            _bed.Parts,
            new RegionGossip(_bed.Parts, new GroupSurvey(_bed.Parts), _links),
            new RegionRanges(_bed.Parts),
            _metrics);
        LaneKey key = new(ReplicationBed.Table, 1, ReplicationBed.There);
        _running = new ShippingLane(key, Link, parts).RunAsync(_stop.Token);
        Link.Reach(TimeSpan.Zero, 0);
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running);
        _links.Dispose();
        _metrics.Dispose();
        _stop.Dispose();
    }

    [Fact]
    public async Task What_the_group_gives_is_delivered()
    {
        await GiveAsync(Place(5), ReplicationBed.Version(1));
        Assert.Equal(ReplicationBed.Version(1), Assert.Single((await DeliveredAsync()).Changes));
    }

    [Fact]
    public async Task What_was_taken_is_confirmed_with_the_next_question()
    {
        await GiveAsync(Place(5), ReplicationBed.Version(1));
        Assert.Equal(Place(5), (await QuestionAsync()).Shipment.Confirmed);
    }

    [Fact]
    public async Task What_was_not_taken_is_asked_for_again()
    {
        await GiveAsync(Place(5), ReplicationBed.Version(1));
        await DeliveredAsync();
        _verdict = DeliveryVerdict.Later;
        await GiveAsync(Place(6), ReplicationBed.Version(2));
        Assert.Equal(Place(5), (await QuestionAsync()).Shipment.Confirmed);
    }

    [Fact]
    public async Task Changes_that_the_other_region_does_not_want_are_not_confirmed()
    {
        _verdict = DeliveryVerdict.Unwanted;
        await GiveAsync(Place(5), ReplicationBed.Version(1));
        await DeliveredAsync();
        await _bed.Time.AdvanceInStepsAsync(2 * ShippingLane.ShipmentElsewherePause);
        Assert.Null((await QuestionAsync()).Shipment.Confirmed);
    }

    [Fact]
    public async Task A_copy_is_not_confirmed_if_its_comparison_times_out()
    {
        _bed.Other.OnDigest = static _ => throw new TimeoutException();
        (await NextAsync()).Answer(new ShipmentResponse { Detached = true, Next = Place(5, copied: false) });
        Assert.Null((await QuestionAsync()).Shipment.Confirmed);
    }

    [Fact]
    public async Task Hazard10_What_was_read_long_ago_is_not_delivered_but_read_again()
    {
        Asked asked = await NextAsync();
        await _bed.Time.AdvanceInStepsAsync(2 * ShippingLane.ShipmentAgeMax);
        asked.Answer(new ShipmentResponse { Next = Place(5), Changes = { ReplicationBed.Version(1) } });
        Assert.Null((await QuestionAsync()).Shipment.Confirmed);
        Assert.False(_delivered.Reader.TryPeek(out _));
    }

    [Fact]
    public async Task An_idle_lane_lets_the_group_wait_and_takes_little()
    {
        await GiveAsync(Place(5));
        ShipmentRequest question = (await QuestionAsync()).Shipment;
        Assert.Equal(
            ((uint)ShippingLane.ShipmentWait.TotalMilliseconds, (uint)ShippingLane.ShipmentFirstBytesMax),
            (question.WaitMs, question.MaxBytes));
    }

    [Fact]
    public async Task A_busy_lane_does_not_wait_and_takes_much()
    {
        await GiveAsync(Place(5), ReplicationBed.Version(1));
        ShipmentRequest question = (await QuestionAsync()).Shipment;
        Assert.Equal((0U, (uint)Limits.ShipmentBytesMax), (question.WaitMs, question.MaxBytes));
    }

    [Fact]
    public async Task While_the_region_does_not_answer_the_group_is_not_asked()
    {
        Link.Lose("cut off");
        await GiveAsync(Place(5)); // to the question that was on its way
        await _bed.Time.AdvanceInStepsAsync(Limits.ShipmentDelayMax);
        Assert.False(_asked.Reader.TryPeek(out _));
    }

    [Fact]
    public async Task Of_a_region_that_was_away_for_too_long_only_the_parts_that_differ_are_copied()
    {
        _bed.Other.OnDigest = request => new RegionDigestResponse { Digest = new StoredVersions().Sum(request.Range) };
        Asked first = await NextAsync();
        first.Answer(new ShipmentResponse { Detached = true, Next = Place(5, copied: false) });
        ShipmentRequest question = (await QuestionAsync()).Shipment;
        Assert.InRange(question.CopyHighHash, 1000UL, 1UL << 60);
    }

    [Fact]
    public async Task Hazard10_When_the_changes_are_given_up_again_the_region_is_compared_again()
    {
        int compared = 0;
        _bed.Other.OnDigest = request =>
        {
            compared++;
            return new RegionDigestResponse { Digest = new StoredVersions().Sum(request.Range) };
        };
        (await NextAsync()).Answer(new ShipmentResponse { Detached = true, Next = Begun(5) });
        (await NextAsync()).Answer(new ShipmentResponse { Detached = true, Next = Begun(5) });
        Asked third = await NextAsync();
        int once = compared;
        third.Answer(new ShipmentResponse { Detached = true, Next = Begun(9) });
        await NextAsync();
        Assert.Equal(2 * once, compared);

        static ShippingPlace Begun(long index)
        {
            ShippingPlace place = Place(index, copied: false);
            place.Begun = index;
            return place;
        }
    }

    private static ShippingPlace Place(long index, bool copied = true) => new()
    {
        Membership = ReplicationBed.Membership,
        Log = new ChangePosition { Index = index },
        Copied = copied,
    };

    private async Task<ReplicationResponse> AskAsync(ReplicationRequest request, CancellationToken token)
    {
        if (request.Digest is { } digest)
        {
            return new ReplicationResponse { Digest = new StoredVersions(ReplicationBed.Version(1000)).Sum(digest) };
        }

        Asked asked = new(request);
        _asked.Writer.TryWrite(asked);
        return await asked.Answered.Task.WaitAsync(token);
    }

    /// <summary>Time passes as long as nothing is asked.</summary>
    private async Task<Asked> NextAsync()
    {
        Asked? asked;
        while (!_asked.Reader.TryRead(out asked))
        {
            Token.ThrowIfCancellationRequested();
            await _bed.Time.AdvanceInStepsAsync(TimeSpan.FromMilliseconds(10));
        }

        return asked;
    }

    private async Task<ReplicationRequest> QuestionAsync() => (await NextAsync()).Request;

    private async Task GiveAsync(ShippingPlace next, params VersionedItem[] changes)
        => (await NextAsync()).Answer(new ShipmentResponse { Next = next, Changes = { changes } });

    private async Task<DeliveryRequest> DeliveredAsync() => await _delivered.Reader.ReadAsync(Token);

    private sealed record Asked(ReplicationRequest Request)
    {
        public TaskCompletionSource<ReplicationResponse> Answered { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Answer(ShipmentResponse response)
            => Answered.SetResult(new ReplicationResponse { Shipment = response });
    }
}
