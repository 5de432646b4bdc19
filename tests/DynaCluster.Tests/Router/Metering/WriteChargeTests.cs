using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Router.Metering;

public sealed class WriteChargeTests
{
    private const string Table = "metered";

    [Fact]
    public async Task FailedConditionIsChargedByTheLargerItem()
        => Assert.Equal(3, await ChargedAsync(ApiErrors.ConditionalCheckFailed(default), 2049, 1025));

    [Fact]
    public async Task FailedConditionOnAMissingItemIsChargedOneUnit()
        => Assert.Equal(1, await ChargedAsync(ApiErrors.ConditionalCheckFailed(default), 0, 0));

    [Fact]
    public async Task OtherRefusalsAreFree()
        => Assert.Equal(0, await ChargedAsync(ApiErrors.UpdateOperandType(), 0, 5000));

    private static async Task<double> ChargedAsync(ApiError refusal, uint storedBytes, int sentBytes)
    {
        RouterHost host = new();
        await host.CallAsync("CreateTable", $$"""
            {"TableName":"{{Table}}","BillingMode":"PAY_PER_REQUEST",
             "KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],
             "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"S"}]}
            """);
        host.Partitions.OnWrite = _ => new WriteResponse
        {
            Error = new() { Fate = RequestFate.Refused, Type = refusal.Type, Message = refusal.Message },
            SizeBefore = storedBytes,
        };
        DoorAnswer answer = await host.CallAsync("PutItem", $$$"""
            {"TableName":"{{{Table}}}","Item":{"k":{"S":"a"},"v":{"S":"{{{new string('v', sentBytes)}}}"} } }
            """);
        Assert.Equal(refusal.Type, answer.Error);
        return host.Context.Capacity.Meters.All.Single().Of(0).Cells.Sum(Slots.Spent(isWrite: true)) / 2.0;
    }
}
