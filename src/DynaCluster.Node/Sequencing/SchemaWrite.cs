using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Node.Sequencing;

/// <summary>Completes when the group has applied a table's schema, or knows that the table was dropped.</summary>
/// <param name="definition">Null to use the definition in the node's copy of the catalog.</param>
internal sealed class SchemaWrite(TableVersion table, TableDefinition? definition = null) : GroupWrite<SchemaResponse>
{
    public SchemaWrite(TableDefinition definition)
        : this(new TableVersion(definition.Id, definition.Version), definition)
    {
    }

    public override TableVersion Table => table;

    public override int Bytes => definition?.CalculateSize() ?? sizeof(ulong);

    public override TableDefinition? Definition => definition;

    public override void Evaluate(Evaluation evaluation) => Decide(new SchemaResponse());

    protected override SchemaResponse Failure(RequestError error) => new() { Error = error };
}

/// <summary>Completes when the group has dropped a table with all its keys.</summary>
internal sealed class DropTableWrite(TableDefinition definition) : GroupWrite<SchemaResponse>
{
    public override TableVersion Table => new(definition.Id, definition.Version);

    public override int Bytes => sizeof(uint);

    public override bool DropsTable => true;

    public override TableDefinition? Definition => definition;

    public override void Evaluate(Evaluation evaluation) => Decide(new SchemaResponse());

    protected override SchemaResponse Failure(RequestError error) => new() { Error = error };
}
