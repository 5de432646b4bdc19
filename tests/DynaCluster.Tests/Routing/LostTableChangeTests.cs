using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Tests.Router;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Routing;

/// <summary>Changes of tables that are made, and whose answers are lost.</summary>
public sealed class LostTableChangeTests
{
    private const string Name = "orders";

    private static readonly CatalogResponse s_lost = new()
    {
        ErrorType = ApiErrors.InternalFailure.Type,
        ErrorMessage = ApiErrors.InternalFailure.Message,
        ErrorStatus = ApiErrors.InternalFailure.Status,
    };

    private readonly FakePartitions _partitions = new(new FakeTimeProvider());
    private readonly PartitionClient _client;

    public LostTableChangeTests()
    {
        _client = new PartitionClient(
            _partitions, ScriptedView.Of(_partitions.View) with { Follow = static (_, _) => Task.CompletedTask },
            new FakeTimeProvider(), new Random(3));
        _partitions.OnTableChanged = static _ => s_lost;
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static CatalogRequest Create => new()
    {
        CreateTable = new CreateTableChange
        {
            Draft = new TableDefinition
            {
                Name = Name,
                PartitionKey = new KeyAttribute { Name = "pk", Type = KeyType.String },
            },
        },
    };

    [Fact]
    public async Task A_table_that_was_made_is_answered()
    {
        Outcome<TableDefinition> made = await _client.ChangeTableAsync(Name, Create, Token);
        Assert.Equal((null, Name), (made.Error, made.Value.Name));
    }

    [Fact]
    public async Task A_table_that_was_made_by_another_request_is_not_taken_for_the_own_one()
    {
        await _client.ChangeTableAsync(Name, Create, Token);
        TableDefinition other = _partitions.View.Current.Find(Name)!.Definition; // just made
        PartitionClient client = new(
            _partitions, new ScriptedView(() => null) { Tables = _ => other }, new FakeTimeProvider(), new Random(4));
        CatalogRequest request = Create;
        request.CreateTable.Draft.Name = "another";
        Assert.Equal(ApiErrors.InternalFailure, (await client.ChangeTableAsync("another", request, Token)).Error);
    }

    [Fact]
    public async Task A_change_that_was_made_is_answered()
    {
        await _client.ChangeTableAsync(Name, Create, Token);
        UpdateTableChange change = new() { Name = Name, DeletionProtection = true };
        Outcome<TableDefinition> changed = await _client.ChangeTableAsync(
            Name, new() { UpdateTable = change }, Token);
        Assert.Equal((null, true), (changed.Error, changed.Value.DeletionProtection));
    }

    [Fact]
    public async Task A_table_that_is_gone_is_answered_as_DELETING()
    {
        await _client.ChangeTableAsync(Name, Create, Token);
        Outcome<TableDefinition> deleted = await _client.ChangeTableAsync(
            Name, new CatalogRequest { DeleteTable = new DeleteTableChange { Name = Name } }, Token);
        Assert.Equal((null, TableStatus.Deleting), (deleted.Error, deleted.Value.Status));
        Assert.Null(_partitions.View.Current.Find(Name));
    }
}
