using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Parameters;
using DynaCluster.Telemetry.Traces;

namespace DynaCluster.Router.Requests;

/// <summary>
/// Looks up the table that a request names. Name errors and table errors are kept separate because DynamoDB runs many
/// other checks between the two.
/// </summary>
internal readonly struct TableLookup
{
    /// <summary>The member's path, as shown in constraint violations.</summary>
    public const string Member = "tableName";

    // A placeholder schema, so that an expression's syntax is validated even if the table does not exist. No attribute
    // can have its key's name.
    private static readonly TableSchema s_none = new()
    {
        Id = 0,
        Version = 0,
        Name = "",
        PartitionKey = new KeyAttributeSchema("\0", AttributeType.String),
    };

    private readonly TableEntry? _entry;

    private TableLookup(TableEntry? entry, ApiError? nameError, ApiError? missing)
    {
        _entry = entry;
        NameError = nameError;
        Missing = missing;
        if (entry is not null)
        {
            Spans.NoteTable(entry.Schema.Name);
        }
    }

    /// <summary>The table, when there is no error.</summary>
    public TableSchema Schema => Entry.Schema;

    /// <summary>The table with its definition, when there is no error.</summary>
    public TableEntry Entry => _entry!; // set when there is no error

    public ApiError? NameError { get; }

    /// <summary>There is no such table, it is not active, or the caller may not use it.</summary>
    public ApiError? Missing { get; }

    public TableSchema SchemaOrNone => _entry?.Schema ?? s_none;

    public static TableLookup Denied(ApiError denial) => new(null, null, denial);

    /// <summary>Does not authorize anything. Operations use <see cref="ItemContext.FindTable"/>.</summary>
    public static TableLookup Find(CatalogSnapshot catalog, RouterOptions options, ReadOnlyMemory<byte>? name, bool all)
    {
        if (name is { Length: >= TableNames.LengthMin and <= TableNames.LengthMax } given)
        {
            Span<char> text = stackalloc char[TableNames.LengthMax];
            if (Encoding.ASCII.TryGetChars(given.Span, text, out int length) && TableNames.IsName(text[..length]))
            {
                return Of(catalog, catalog.Find(text[..length]));
            }
        }

        return name is { } other
            ? FindSlowly(catalog, options, Encoding.UTF8.GetString(other.Span), all)
            : Of(catalog, null);
    }

    /// <summary>Adds the constraint violations of a request's table name.</summary>
    public static void Constrain(ReadOnlyMemory<byte>? name, bool all, ref Constraints constraints)
    {
        if (name is not { } given)
        {
            constraints.Required(false, Member);
        }
        else if (!given.Span.StartsWith("arn:"u8))
        {
            TableNames.CheckOfItems(Encoding.UTF8.GetString(given.Span), Member, all, ref constraints);
        }
    }

    private static TableLookup FindSlowly(CatalogSnapshot catalog, RouterOptions options, string name, bool all)
    {
        Constraints constraints = default;
        if (!name.StartsWith("arn:", StringComparison.Ordinal))
        {
            TableNames.CheckOfItems(name, Member, all, ref constraints);
        }

        if (constraints.Error is { } broken)
        {
            return new TableLookup(null, broken, null);
        }

        Outcome<string> resolved = TableNames.Resolve(name, options);
        return resolved.Error switch
        {
            null => Of(catalog, catalog.Find(resolved.Value)),
            { Type: "ResourceNotFoundException" } => new TableLookup(null, null, ApiErrors.ResourceMissing()),
            { } wrong => new TableLookup(null, wrong, null),
        };
    }

    private static TableLookup Of(CatalogSnapshot catalog, TableEntry? entry)
        => entry is not { Definition.Status: TableStatus.Active or TableStatus.Updating }
                ? new TableLookup(null, null, ApiErrors.ResourceMissing() with
                {
                    IsOfNewReplica = entry?.Definition is { Status: TableStatus.Creating, Global: not null },
                })
            : catalog.IsRolledBack && entry.Definition.IsGlobal() ? Denied(ApiErrors.RegionRolledBack)
            : new TableLookup(entry, null, null);
}
