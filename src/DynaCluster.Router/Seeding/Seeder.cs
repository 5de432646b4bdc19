using System.Globalization;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Http;
using DynaCluster.Router.Recovery;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;
using DynaCluster.Router.Tags;
using DynaCluster.Router.TimeToLive;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Router.Seeding;

/// <summary>Creates and fills the tables of a seed that do not exist yet.</summary>
public sealed partial class Seeder(RouterContext context, OperationTable operations, Seed seed)
{
    /// <summary>Marks a table until it is complete. Its value is the node that continues after a crash.</summary>
    private const string UnfinishedTag = "dynacluster-seeding";

    internal const int TablesAtOnce = 32;

    private readonly LocalCalls _calls = new(context, operations);
    private readonly string _node = context.Node.ToString(CultureInfo.InvariantCulture);

    /// <exception cref="SeedException">The cluster rejected a change, or is unavailable.</exception>
    public async Task ApplyAsync(ILogger log, CancellationToken token)
    {
        foreach (SeedTable[] some in seed.Tables.Values.Chunk(TablesAtOnce))
        {
            await Task.WhenAll(some.Select(async table =>
            {
                try
                {
                    await ApplyAsync(table, log, token);
                }
                catch (SeedException e)
                {
                    throw table.At.Error(e.Message);
                }
            }));
        }

        foreach (TableEntry table in context.Catalog.Current.Tables.Where(IsUnfinished))
        {
            SeedUnfinished(log, table.Definition.Name);
        }
    }

    /// <summary>Writes the seed's items, if it has any, into a table that a reset has kept.</summary>
    internal Task RefillAsync(TableEntry kept, CancellationToken token)
        => _calls.WriteAsync(kept.Schema, seed.Tables.GetValueOrDefault(kept.Definition.Name)?.Rows ?? [], token);

    [LoggerMessage(EventName = "SeedingTable", Level = LogLevel.Information,
        Message = "Creating the table {Table} with {Items} items from the seed")]
    private static partial void SeedingTable(ILogger log, string table, int items);

    [LoggerMessage(EventName = "SeedTableExists", Level = LogLevel.Information,
        Message = "The table {Table} of the seed already exists and is left unchanged")]
    private static partial void SeedTableExists(ILogger log, string table);

    [LoggerMessage(EventName = "SeedUnfinished", Level = LogLevel.Warning,
        Message = "The seeding of table {Table} was interrupted, so it may lack items. A start with that seed writes "
            + "all of its items again, replacing those with the same keys. To keep the table as it is, remove its tag "
            + UnfinishedTag)]
    private static partial void SeedUnfinished(ILogger log, string table);

    private async Task ApplyAsync(SeedTable table, ILogger log, CancellationToken token)
    {
        Task SettleAsync()
            => _calls.WaitAsync(table.Name, static now => now is not null && !TableFacts.IsUnfinished(now), token);
        if (_calls.Find(table.Name) is { } existing && !IsUnfinished(existing))
        {
            SeedTableExists(log, table.Name);
            return;
        }

        SeedingTable(log, table.Name, table.Rows.Count);
        CreateTableRequest request = table.Request.Clone();
        if (table is not { Rows: [], Ttl: null, Recovery: null })
        {
            request.Tags.Add(new Tag { Key = UnfinishedTag, Value = _node });
        }

        await _calls.CallAsync<CreateTableOperation>(request, "ResourceInUseException", token);
        await SettleAsync();
        if (_calls.Find(table.Name) is { } created && IsUnfinished(created)) // another node may have created it
        {
            await CompleteAsync(table, created, token);
            await SettleAsync();
        }
    }

    private async Task CompleteAsync(SeedTable table, TableEntry created, CancellationToken token)
    {
        await _calls.WriteAsync(created.Schema, table.Rows, token);
        if (table.Ttl is { } ttl && created.Definition.Ttl is null)
        {
            await _calls.CallAsync<UpdateTimeToLiveOperation>(
                new UpdateTimeToLiveRequest { TableName = table.Name, TimeToLiveSpecification = ttl }, null, token);
        }

        if (table.Recovery is { } recovery)
        {
            UpdateContinuousBackupsRequest request =
                new() { TableName = table.Name, PointInTimeRecoverySpecification = recovery };
            await _calls.CallAsync<UpdateContinuousBackupsOperation>(request, null, token);
        }

        string arn = context.Options.TableArn(table.Name);
        await _calls.CallAsync<UntagResourceOperation>(
            new UntagResourceRequest { ResourceArn = arn, TagKeys = { UnfinishedTag } }, null, token);
    }

    private bool IsUnfinished(TableEntry table)
        => table.Definition.Tags.Any(tag => tag.Key == UnfinishedTag && tag.Value == _node);
}
