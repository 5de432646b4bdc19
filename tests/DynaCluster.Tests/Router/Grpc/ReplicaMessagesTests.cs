using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Grpc;
using DynaCluster.Router.Http;
using Grpc.Core;

namespace DynaCluster.Tests.Router.Grpc;

/// <summary>Replicas in other regions at the gRPC door.</summary>
public sealed class ReplicaMessagesTests
{
    private readonly ItemsService _items;

    public ReplicaMessagesTests()
    {
        RouterHost host = new();
        host.Partitions.Introduce("eu-west-1");
        _items = new ItemsService(host.Context, OperationTable.Of(host.Context));
    }

    [Fact]
    public async Task A_replica_is_described_as_it_was_asked_for()
    {
        await CreateAsync();
        ReplicaSettings asked = new()
        {
            RegionName = "eu-west-1",
            MaxReadRequestUnits = 7,
            TableClass = "STANDARD_INFREQUENT_ACCESS",
        };
        await UpdateAsync(new ReplicaUpdate { Create = asked });
        DescribeTableResponse answer = await _items.DescribeTable(
            new DescribeTableRequest { TableName = "tab" }, BareCall.Create());
        ReplicaDescription described = Assert.Single(answer.Table.Replicas);
        Assert.Equal(("CREATING", asked), (described.ReplicaStatus, described.Settings));
    }

    [Fact]
    public async Task A_replica_is_deleted()
    {
        await CreateAsync();
        ReplicaSettings region = new() { RegionName = "eu-west-1" };
        await UpdateAsync(new ReplicaUpdate { Create = region });
        UpdateTableResponse answer = await UpdateAsync(new ReplicaUpdate { Delete = region });
        Assert.Equal("DELETING", Assert.Single(answer.TableDescription.Replicas).ReplicaStatus);
    }

    [Fact]
    public void A_disassociation_and_its_protection_become_the_members_of_UpdateTable()
    {
        UpdateTableInput input = TableMessages.InputOf(new UpdateTableRequest
        {
            DisassociationProtectionEnabled = false,
            ReplicaUpdates = { new ReplicaUpdate { Disassociate = new() { RegionName = "eu-west-1" } } },
        });
        Assert.Equal((true, false), (input.HasDisassociationProtectionEnabled, input.DisassociationProtectionEnabled));
        Assert.Equal(
            new() { RegionName = "eu-west-1", DisassociationMode = "WAIT_FOR_REPLICATION" },
            Assert.Single(input.ReplicaUpdates).Disassociate);
        TableDetails table = new() { ProvisionedThroughput = new(), DisassociationProtectionEnabled = true };
        Assert.True(TableMessages.Describe(table).DisassociationProtectionEnabled);
    }

    [Fact]
    public async Task An_unknown_region_is_refused()
    {
        await CreateAsync();
        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            () => UpdateAsync(new ReplicaUpdate { Create = new ReplicaSettings { RegionName = "mars" } }));
        Assert.Equal(StatusCode.InvalidArgument, refused.StatusCode);
    }

    private Task<UpdateTableResponse> UpdateAsync(ReplicaUpdate update)
        => _items.UpdateTable(
            new UpdateTableRequest { TableName = "tab", ReplicaUpdates = { update } }, BareCall.Create());

    private Task CreateAsync()
    {
        CreateTableRequest request = new() { TableName = "tab", BillingMode = "PAY_PER_REQUEST" };
        request.KeySchema.Add(new KeySchemaElement { AttributeName = "pk", KeyType = "HASH" });
        request.AttributeDefinitions.Add(new AttributeDefinition { AttributeName = "pk", AttributeType = "S" });
        return _items.CreateTable(request, BareCall.Create());
    }
}
