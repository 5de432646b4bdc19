using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Rules;

public sealed class KinesisRulesTests
{
    private readonly CatalogBed _catalog = new(1);

    public KinesisRulesTests()
    {
        Register(1, hasEndpoint: true);
        _catalog.Apply(static edit
            => TableRules.CreateTable(edit, RowTable.Create("rows").CreateTable, default, new Random(1)));
        Step(TableRules.Activate);
    }

    [Fact]
    public void A_destination_becomes_active_only_after_its_stream_was_found_and_the_groups_know_it()
    {
        Change(KinesisStatus.Enabling, "a");
        Assert.Null(TableSchemas.From(Step(TableRules.Activate)).Kinesis);
        TableDefinition found = Check(null);
        Assert.Equal((KinesisStatus.Enabling, 2u), (found.Kinesis[0].Status, TableSchemas.From(found).Kinesis?.Since));
        Assert.Equal(KinesisStatus.Active, Step(TableRules.Activate).Kinesis[0].Status);
    }

    [Fact]
    public void Enabling_fails_while_a_storage_node_has_no_endpoint()
    {
        Register(2, hasEndpoint: false);
        Change(KinesisStatus.Enabling, "a");
        Assert.StartsWith("Node 2 has no Kinesis endpoint", Check(null).Kinesis[0].Problem);
    }

    [Fact]
    public void A_table_lists_only_its_latest_destinations()
    {
        for (int stream = 0; stream <= KinesisRules.KinesisDestinationsMax; stream++)
        {
            Change(KinesisStatus.Enabling, $"{stream}");
            Check("There is no such stream.");
        }

        Assert.Equal(
            "1 2 4 5 6 7 8 9 10 3",
            string.Join(' ', Change(KinesisStatus.Enabling, "3").Kinesis.Select(static one => one.StreamArn)));
    }

    [Fact]
    public void Other_regions_do_not_inherit_a_destination()
        => Assert.Empty(SharedSettings.WithoutLocalFields(Change(KinesisStatus.Enabling, "a")).Kinesis);

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void A_simulated_node_delivers_every_change_under_faults()
        => Assert.Empty(SimulationRun.Run(1, NodeForms.Real with { HasKinesis = true }, operations: 30).Findings);

    private ApiError? Register(byte number, bool hasEndpoint)
    {
        NodeDefinition node = CatalogBed.Node(number, "a");
        node.Kinesis = hasEndpoint;
        return _catalog.Apply(edit => NodeRules.RegisterNode(edit, new() { Node = node }, default)).Error;
    }

    private TableDefinition Change(KinesisStatus status, string stream) => _catalog.Apply(
        edit => KinesisRules.Apply(edit, new() { Table = "rows", StreamArn = stream, Status = status })).Value;

    private TableDefinition Check(string? problem)
        => Step((edit, table) => KinesisRules.NoteCheck(edit, table, problem));

    private TableDefinition Step(Action<CatalogEdit, TableDefinition> step)
    {
        _catalog.Apply(edit =>
        {
            step(edit, edit.FindTable("rows")!);
            return new Outcome<int>();
        });
        return _catalog.Apply<TableDefinition>(static edit => edit.FindTable("rows")!).Value;
    }
}
