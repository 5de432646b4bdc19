using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using static DynaCluster.Conformance.Tests.TestItems;
using static DynaCluster.Conformance.Tests.Vectors.VectorTest;

namespace DynaCluster.Conformance.Tests.Recovery;

public sealed class VectorRecoveryTests(RecoveryServer server) : IClassFixture<RecoveryServer>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private AmazonDynamoDBClient Client => server.Client;

    [Fact]
    public async Task A_backup_restores_the_vector_indexes_that_its_override_keeps()
    {
        string source = await CreateAsync();
        string arn = (await Client.CreateBackupAsync(new() { TableName = source, BackupName = "one" }, Token))
            .BackupDetails.BackupArn;
        Assert.Equal(
            ["near", "far"],
            (await server.WaitForAvailableAsync(arn))
                .SourceTableFeatureDetails.VectorIndexes.Select(one => one.IndexName));
        async Task<string> RestoreAsync(List<VectorIndex>? kept) => (await Client.RestoreTableFromBackupAsync(
            new() { BackupArn = arn, TargetTableName = server.NewName(), VectorIndexOverride = kept }, Token))
            .TableDescription.TableName;

        Assert.Equal("near=ab far=ba", await SearchAllAsync(await RestoreAsync(null)));
        Assert.Equal("far=ba", await SearchAllAsync(await RestoreAsync([Index("far", "DOT_PRODUCT")])));
        AmazonDynamoDBException changed =
            await Assert.ThrowsAsync<AmazonDynamoDBException>(() => RestoreAsync([Index("far", "COSINE")]));
        Assert.Equal("ValidationException", changed.ErrorCode);
    }

    [Fact]
    public async Task A_point_in_time_restore_has_the_vector_indexes()
    {
        string source = await CreateAsync(), target = server.NewName();
        await server.EnableRecoveryAsync(source);
        await Client.RestoreTableToPointInTimeAsync(
            new() { SourceTableName = source, TargetTableName = target, UseLatestRestorableTime = true }, Token);
        Assert.Equal("near=ab far=ba", await SearchAllAsync(target));
    }

    [Fact]
    public async Task An_import_indexes_its_vectors_and_counts_an_invalid_one_as_an_error()
    {
        string target = server.NewName();
        await File.WriteAllLinesAsync(
            Path.Join(server.BucketPath, $"{target}.json"),
            [
                """{"Item":{"pk":{"S":"a"},"emb":{"L":[{"N":"1"},{"N":"0"},{"N":"0"}]}}}""",
                """{"Item":{"pk":{"S":"b"},"emb":{"L":[{"N":"1"}]}}}""",
            ],
            Token);
        CreateTableRequest table = TableWith(Index("near"));
        ImportTableResponse started = await Client.ImportTableAsync(
            new ImportTableRequest
            {
                S3BucketSource = new() { S3Bucket = RecoveryServer.Bucket, S3KeyPrefix = $"{target}.json" },
                InputFormat = InputFormat.DYNAMODB_JSON,
                TableCreationParameters = new()
                {
                    TableName = target,
                    AttributeDefinitions = table.AttributeDefinitions,
                    KeySchema = table.KeySchema,
                    BillingMode = table.BillingMode,
                    VectorIndexes = table.VectorIndexes,
                },
            },
            Token);
        DescribeImportResponse ended = await server.WaitAsync(
            () => Client.DescribeImportAsync(new() { ImportArn = started.ImportTableDescription.ImportArn }, Token),
            static import => import.ImportTableDescription.ImportStatus != ImportStatus.IN_PROGRESS);
        Assert.Equal(("near=a", 1), (await SearchAllAsync(target), ended.ImportTableDescription.ErrorCount));
    }

    private async Task<string> CreateAsync()
    {
        CreateTableRequest table = TableWith(Index("near", schema: "cat"), Index("far", "DOT_PRODUCT"));
        table.TableName = server.NewName();
        await Client.CreateTableAsync(table, Token);
        await server.WaitForActiveAsync(table.TableName);
        await Client.PutItemAsync(table.TableName, Item(("pk", S("a")), ("emb", Vector(1, 0, 0))), Token);
        await Client.PutItemAsync(table.TableName, Item(("pk", S("b")), ("emb", Vector(5, 0, 0))), Token);
        return table.TableName;
    }

    /// <summary>The keys that each vector index returns once the table is ACTIVE.</summary>
    private async Task<string> SearchAllAsync(string table)
    {
        List<string> found = [];
        foreach (VectorIndexDescription index in (await server.WaitForActiveAsync(table)).VectorIndexes)
        {
            SearchVectorsResponse response = await Client.SearchVectorsAsync(
                new() { TableName = table, IndexName = index.IndexName, SearchVector = Vector(1, 0, 0).L, TopK = 9 },
                Token);
            found.Add($"{index.IndexName}={string.Concat(response.SearchResults.Select(one => one.Item["pk"].S))}");
        }

        return string.Join(' ', found);
    }
}
