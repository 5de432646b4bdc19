using DynaCluster.Capacity.Patterns;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Protocol;

namespace DynaCluster.Router.Requests;

/// <summary>Collects a request's data for the access patterns, and authorizes viewing them.</summary>
public sealed partial class RequestAccess
{
    private RequestPart? _lastPart;

    /// <summary>Whether the request is recorded in the access patterns.</summary>
    internal bool HasParts { get; set; }

    /// <summary>Whether the request is added to the list of recent requests.</summary>
    internal bool IsListed { get; set; }

    /// <summary>Whether the request calls the DynamoDB API and does not come from the console, whose reads say nothing
    /// about an application.</summary>
    internal bool IsOfApplication
        => permit.Service == "dynamodb" && view?.Find("X-DynaCluster-Console") is null;

    internal RequestPart? LastPart => _lastPart;

    /// <summary>The last table or ARN that an item operation has looked up, in UTF-8.</summary>
    internal ReadOnlyMemory<byte> NamedTable { get; set; }

    /// <summary>The first resource of a control operation. It is set only if the request is listed.</summary>
    internal string? NamedResource { get; set; }

    /// <returns>Null if the request is not recorded in the access patterns.</returns>
    internal RequestPart? AddPart(PatternKind kind, TableSchema table)
    {
        if (!HasParts)
        {
            return null;
        }

        RequestPart part = new(kind, table);
        part.Previous = Interlocked.Exchange(ref _lastPart, part); // the statements of a batch run concurrently
        return part;
    }

    internal RequestPart? AddPart(TableSchema table, WriteRequest write)
    {
        RequestPart? part = AddPart(
            write.Kind switch
            {
                WriteKind.Put => PatternKind.Put,
                WriteKind.Update => PatternKind.Update,
                WriteKind.Delete => PatternKind.Delete,
                _ => PatternKind.Check,
            },
            table);
        part?.Condition = write.Condition;
        part?.Update = write.Update;
        return part;
    }

    internal RequestPart? AddPart(TableSchema table, GetRequest get)
    {
        RequestPart? part = AddPart(PatternKind.Get, table);
        part?.Projection = get.Projection;
        part?.IsConsistent = get.Consistent;
        return part;
    }

    /// <summary>Whether this operation is allowed on a table, which need not exist any more, and no Deny of it or of
    /// Scan hides the table or the index. It records no denial.</summary>
    /// <param name="index">May be empty.</param>
    internal bool MaySee(string table, string index)
    {
        if (Caller is null || !IsEnforced)
        {
            return true;
        }

        string action = permit.Actions[0].Name;
        CatalogSnapshot catalog = State!.Catalog.Current; // State is set whenever Caller is
        AccessDirectory directory = State.DirectoryOf(catalog);
        IEnumerable<Demand> demands = Demand.ToCopy(action, table).Concat(index.Length == 0
            ? []
            : [Demand.Indirect(action, $"{table}/index/{index}"), Demand.Indirect("Scan", $"{table}/index/{index}")]);
        return Caller.In(directory) is { } principal && demands.All(demand
            => AccessResource.Find(demand.Resource, catalog, directory) is { } resource
                && Decide(demand, resource, principal, directory, isPreliminary: false) is var decision
                && (decision.IsAllowed || (demand.NeedsNoAllow && decision.Verdict == Verdict.ImplicitDeny)));
    }
}
