using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Replication.Receiving;
using DynaCluster.Tests.Routing.Links;

namespace DynaCluster.Tests.Replication.Receiving;

public sealed class RegionReceiverTests
{
    private readonly ReplicationBed _bed = new();
    private readonly List<(uint Group, int Changes)> _given = [];
    private uint _refusing;

    public RegionReceiverTests()
    {
        _bed.Groups.OnReplicate = (request, _) =>
        {
            lock (_given)
            {
                _given.Add((request.Group, request.Batch.Changes.Count));
            }

            return Task.FromResult(request.Group == _refusing
                ? new ReplicationResponse { Error = ScriptedGroups.NotApplied() }
                : new ReplicationResponse { Batch = new ReplicatedBatchResponse() });
        };
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Changes_go_to_the_groups_that_own_their_hashes()
    {
        await TakeAsync(Delivery());
        Assert.Equal([(1U, 2), (4U, 1)], _given.Order());
    }

    [Fact]
    public async Task What_every_group_took_is_taken()
        => Assert.Equal(DeliveryVerdict.Taken, (await TakeAsync(Delivery())).Verdict);

    [Fact]
    public async Task Only_what_a_group_did_not_take_is_given_again()
    {
        _refusing = 4;
        _bed.Groups.OnCatalog = _ =>
        {
            _refusing = 0; // asked for between two attempts
            return new CatalogResponse();
        };
        await TakeAsync(Delivery());
        Assert.Equal([(1U, 2), (4U, 1), (4U, 1)], _given.Order());
    }

    [Fact]
    public async Task What_cannot_be_given_in_time_is_to_be_sent_again()
    {
        _refusing = 1;
        Assert.Equal(DeliveryVerdict.Later, (await TakeAsync(Delivery())).Verdict);
    }

    [Fact]
    public async Task A_table_without_a_replica_here_is_unwanted()
    {
        DeliveryRequest delivery = Delivery();
        delivery.Table = Google.Protobuf.ByteString.CopyFromUtf8("another table...");
        Assert.Equal(DeliveryVerdict.Unwanted, (await TakeAsync(delivery)).Verdict);
    }

    [Fact]
    public async Task What_a_region_sent_under_an_earlier_membership_is_not_taken()
    {
        DeliveryRequest delivery = Delivery();
        delivery.Membership--;
        await TakeAsync(delivery);
        Assert.Empty(_given);
    }

    private static DeliveryRequest Delivery() => new()
    {
        Region = ReplicationBed.There,
        Table = ReplicationBed.GlobalId,
        Membership = ReplicationBed.Membership,
        Changes = { ReplicationBed.Version(0), ReplicationBed.Version(5), ReplicationBed.Version(ulong.MaxValue) },
    };

    /// <summary>Time passes as long as it is not answered.</summary>
    private async Task<DeliveryResponse> TakeAsync(DeliveryRequest delivery)
    {
        Task<DeliveryResponse> taking = new RegionReceiver(_bed.Parts).TakeAsync(delivery, Token);
        while (!taking.IsCompleted)
        {
            _bed.Time.Advance(Limits.RoutingDelayMax);
            await Task.Yield();
        }

        return await taking;
    }
}
