using System.Globalization;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Jobs;
using DynaCluster.Processes;
using Api = DynaCluster.Protocol.Api;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>Checks, through one node, that a <see cref="FrozenCluster"/> has everything that was written to it.
/// </summary>
internal sealed class FrozenContents : IAsyncDisposable
{
    public const string Transfers = "transfers";
    public const string Imported = "imported";
    public const string Accounts = "accounts";
    public const int ImportedItems = 5100;

    private const string Tagged = "tagged";
    private const string Throttled = "throttled";
    private const string Restored = "restored";
    private const int Items = 30;

    /// <summary>The items of the committed transaction, one in each group.</summary>
    private static readonly int[] s_committed = [0, 2, 1];

    private readonly FrozenCluster _cluster;
    private readonly BackupClient _client;
    private readonly DynaClient _streams;
    private readonly AdminClient _admin;
    private readonly FolderContents _folder;

    public FrozenContents(FrozenCluster cluster, int node)
    {
        NodeSetup place = cluster.Places[node];
        _cluster = cluster;
        _client = new BackupClient(place.Door.ToString(), place.GrpcAddress);
        _streams = new DynaClient(new DynaClientOptions { Endpoints = [place.GrpcAddress] });
        _admin = new AdminClient(place.GrpcAddress);
        _folder = new FolderContents(Sdk)
        {
            OtherTables =
            [
                .. Set.HasTags ? [Tagged, Throttled] : (string[])[],
                .. Set.HasOpenWork ? [Transfers, Imported] : (string[])[],
                .. Set.HasBackup ? [Accounts] : (string[])[],
            ],
        };
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private FrozenSet Set => _cluster.Set;

    private AmazonDynamoDBClient Sdk => _client.Sdk;

    /// <summary>Waits for the work that was interrupted, and checks all data.</summary>
    public async Task CheckAsync()
    {
        await _folder.CheckAsync(_streams, Token);
        await CheckOldRecordsAsync();
        if (Set.HasTags)
        {
            Assert.Equal(Amounts(Items, static _ => 1), await _client.ReadAsync(Tagged));
            string arn = (await Sdk.DescribeTableAsync(Tagged, Token)).Table.TableArn;
            Assert.Contains(
                (await Sdk.ListTagsOfResourceAsync(new() { ResourceArn = arn }, Token)).Tags,
                static tag => tag is { Key: "team", Value: "billing" });
        }

        if (Set.HasOpenWork)
        {
            await CheckTransactionsAsync();
            await CheckImportAsync();
        }

        if (Set.HasBackup)
        {
            await CheckBackupAsync();
        }
    }

    /// <summary>Writes to the old tables and to a new one, and leaves their contents as they were.</summary>
    public async Task WriteOnAsync()
    {
        await _folder.WriteOnAsync();
        if (Set.HasOpenWork)
        {
            await AddAsync(s_committed, 10, "committed"); // the old request, whose token must still be known
            await AddAsync(Enumerable.Range(0, Items), 0, "unlocked");
            await CheckTransactionsAsync();
        }

        await WaitForDeletionsAsync();
    }

    /// <summary>Checks the settings that the old version may only have stored. It needs all nodes.</summary>
    public async Task CheckSettingsAsync()
    {
        await Eventually.IsSoAsync("new shards get ids with a time", async ()
            => (await _cluster.Watch.TableAsync(FolderContents.Orders, Token)).Stream.HasTimedShards);
        if (!Set.HasOpenWork)
        {
            return;
        }

        await Eventually.IsSoAsync("the stream's retention follows its tag", async ()
            => (await _cluster.Watch.TableAsync(Tagged, Token)).StreamRetention?.Hours == 72);
        await Eventually.IsSoAsync("the index accepts consistent reads", async ()
            => await CountByAmountAsync(Tagged, 1, isConsistent: true) == Items);
        await Assert.ThrowsAsync<ThrottlingException>(() => Sdk.GetItemAsync(Throttled, Key(0), Token));
        await Eventually.IsSoAsync("the table is recorded", async ()
            => (await _client.StatusAsync()).Tables.Any(static one => one.Window?.CopiedAtMs > 0));
        await _client.BeginRestoreAsync(Tagged, time: null, Restored);
        await CheckRestoredAsync(Amounts(Items, static _ => 1));
        await CheckUserAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        _admin.Dispose();
        await _streams.DisposeAsync();
    }

    private static Dictionary<string, AttributeValue> Key(int item)
        => new() { ["pk"] = new(item.ToString(CultureInfo.InvariantCulture)) };

    private static SortedDictionary<string, int> Amounts(int count, Func<int, int> amountOf)
        => new(Enumerable.Range(0, count).ToDictionary(static item => Key(item)["pk"].S, amountOf),
            StringComparer.Ordinal);

    /// <summary>A consumer's checkpoint consists of a shard id and a sequence number, so both must be unchanged.
    /// </summary>
    private async Task CheckOldRecordsAsync()
    {
        string arn = (await Sdk.DescribeTableAsync(FolderContents.Orders, Token)).Table.LatestStreamArn;
        string[] lines = await File.ReadAllLinesAsync(_cluster.Folder.At("stream.csv"), Token);
        Assert.NotEmpty(lines);
        foreach (IGrouping<string, string> shard in lines.GroupBy(static line => line.Split(',')[0]))
        {
            string iterator = await _streams.GetShardIteratorAsync(
                new() { StreamArn = arn, ShardId = shard.Key, ShardIteratorType = "TRIM_HORIZON" }, Token);
            Api.GetRecordsResponse page =
                await _streams.GetRecordsAsync(new() { ShardIterator = iterator, Limit = shard.Count() }, Token);
            Assert.Equal(shard, page.Records.Select(record => string.Join(
                ',', shard.Key, record.SequenceNumber, record.EventId, record.EventName, record.Keys["sk"].N,
                record.OldImage?["state"].S, record.NewImage?["state"].S)));
        }
    }

    private async Task CheckTransactionsAsync()
    {
        await Eventually.IsSoAsync("no item is locked", async ()
            => await _admin.ListTransactionsAsync(Token) is { Count: 0, SilentGroups.Count: 0 });
        Assert.Equal(
            Amounts(Items, static item => s_committed.Contains(item) ? 11 : 1), await _client.ReadAsync(Transfers));
    }

    private Task<TransactWriteItemsResponse> AddAsync(IEnumerable<int> items, int amount, string token)
    {
        TransactWriteItem Add(int item) => new()
        {
            Update = new Update
            {
                TableName = Transfers,
                Key = Key(item),
                UpdateExpression = "SET note = :note ADD amount :add",
                ExpressionAttributeValues =
                    new() { [":add"] = BackupClient.Number(amount), [":note"] = new($"{token} {item}.") },
            },
        };

        return Sdk.TransactWriteItemsAsync(
            new() { ClientRequestToken = token, TransactItems = [.. items.Select(Add)] }, Token);
    }

    private async Task CheckImportAsync()
    {
        string arn = Assert.Single((await Sdk.ListImportsAsync(new(), Token)).ImportSummaryList).ImportArn;
        ImportTableDescription import = new();
        await Eventually.IsSoAsync("the import has ended", async () =>
        {
            import = (await Sdk.DescribeImportAsync(new() { ImportArn = arn }, Token)).ImportTableDescription;
            return import.ImportStatus != ImportStatus.IN_PROGRESS;
        });
        Assert.True(import.ImportStatus == ImportStatus.COMPLETED, import.FailureMessage);
        Assert.Equal(ImportedItems, import.ImportedItemCount);
        Assert.Equal(Amounts(ImportedItems, static item => item % 10), await _client.ReadAsync(Imported));
        await Eventually.IsSoAsync("the index has the imported items", async ()
            => await CountByAmountAsync(Imported, 3, isConsistent: false) == ImportedItems / 10);
    }

    /// <summary>The table was changed after CreateBackup had responded, which the backup must not show.</summary>
    private async Task CheckBackupAsync()
    {
        Assert.Equal(Amounts(Items + 10, static item => item < 10 ? 1 : 2), await _client.ReadAsync(Accounts));
        await _client.CompleteAsync(Protocol.JobKind.Backup);
        BackupSummary backup = Assert.Single((await Sdk.ListBackupsAsync(new(), Token)).BackupSummaries);
        await _client.BeginRestoreAsync(backup.BackupArn, Restored);
        await CheckRestoredAsync(Amounts(Items, static _ => 1));
    }

    private async Task CheckRestoredAsync(SortedDictionary<string, int> expected)
    {
        Assert.Equal(expected, await _client.ReadRestoredAsync());
        await Sdk.DeleteTableAsync(Restored, Token);
        await WaitForDeletionsAsync();
    }

    private async Task CheckUserAsync()
    {
        Protocol.ExportedKey key = Assert.Single((await _admin.ExportIdentitiesAsync(Token)).Keys);
        Assert.Equal(("reader", "EXAMPLE", "of-this-test-folder"), (key.User, key.KeyId, key.Secret));
        async Task<bool> IsAllowedAsync(string action) => (await _admin.CheckAccessAsync(
            new() { Kind = Protocol.AccessKind.User, Name = key.User, Action = action, Resource = Tagged },
            Token)).Allowed;
        Assert.True(await IsAllowedAsync("dynamodb:GetItem"));
        Assert.False(await IsAllowedAsync("dynamodb:PutItem"));
    }

    private async Task<int?> CountByAmountAsync(string table, int amount, bool isConsistent) => (await Sdk.QueryAsync(
        new QueryRequest(table)
        {
            IndexName = "by-amount",
            ConsistentRead = isConsistent,
            KeyConditionExpression = "amount = :amount",
            ExpressionAttributeValues = new() { [":amount"] = BackupClient.Number(amount) },
        },
        Token)).Count;

    private Task WaitForDeletionsAsync() => Eventually.IsSoAsync("the deleted tables are gone", async ()
        => (await Sdk.ListTablesAsync(Token)).TableNames.SequenceEqual(_folder.Tables));
}
