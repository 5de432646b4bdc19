namespace DynaCluster.Tests.Router.Json;

public sealed class UnsupportedMembersTests
{
    [Theory]
    [InlineData("UpdateTable", "'DisassociationProtectionEnabled':false", "DisassociationProtectionEnabled")]
    [InlineData("UpdateTable", "'ReplicaUpdates':[{'Disassociate':{'RegionName':'us-east-1'}}]", "Disassociate")]
    [InlineData("GetShardIterator", "'ShardIteratorType':'AT_TIMESTAMP','Timestamp':1", "AT_TIMESTAMP")]
    [InlineData("StartBulkPutItems", "'ClientToken':'t'", "StartBulkPutItems")]
    [InlineData("DescribeBulkOperation", "'ClientToken':'t'", "DescribeBulkOperation")]
    [InlineData("ListBulkOperations", "'ClientToken':'t'", "ListBulkOperations")]
    [InlineData("CancelBulkOperation", "'ClientToken':'t'", "CancelBulkOperation")]
    public async Task A_missing_feature_of_DynamoDB_is_named(string operation, string members, string name)
    {
        (RouterHost host, string body) = (new(), $"{{'TableName':'things',{members}}}".Replace('\'', '"'));
        DoorAnswer answer = await (operation == "GetShardIterator"
            ? host.CallStreamsAsync(operation, body)
            : host.CallAsync(operation, body));
        Assert.Equal("ValidationException", answer.Error);
        Assert.Contains($"{name} is not supported", answer.Text);
    }
}
