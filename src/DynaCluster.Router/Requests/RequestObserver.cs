using System.Text;
using DynaCluster.Capacity.Patterns;
using DynaCluster.Protocol;

namespace DynaCluster.Router.Requests;

/// <summary>Passes the requests that have ended to the node's access patterns and recent requests. Thread-safe.
/// </summary>
internal sealed class RequestObserver(RouterContext context)
{
    private readonly PatternStore _patterns = context.Capacity.Patterns;
    private readonly RecentRequests? _recent = context.Capacity.Recent;

    public void Begin(RequestAccess access)
    {
        access.HasParts = !_patterns.IsOff && access.IsOfApplication;
        access.IsListed = access.HasParts && _recent is not null;
    }

    public void End(RequestAccess access, in RequestEnd end)
    {
        if (access is { HasParts: true, Permit.Metered: { } operation }
            && (access.LastPart ?? RejectedPart(access, end)) is { } last)
        {
            _patterns.Record(operation, last, end);
        }

        if (access.IsListed)
        {
            _recent?.Add(access.Permit.Operation, access.Permit.Metered, access.LastPart, NamedTable(access), end);
        }
    }

    /// <returns>The table in a name or an ARN; empty if there is none.</returns>
    private static string NamedTable(RequestAccess access)
    {
        const string marker = ":table/";
        string resource = access.NamedTable.Length is > 0 and < 4 * TableNames.LengthMax
            ? Encoding.UTF8.GetString(access.NamedTable.Span)
            : access.NamedResource ?? "";
        int at = resource.IndexOf(marker, StringComparison.Ordinal);
        string name = resource[(at < 0 ? 0 : at + marker.Length)..].Split('/', 2)[0];
        return name.Length <= TableNames.LengthMax && TableNames.IsName(name) ? name : "";
    }

    /// <summary>A request that failed before it had a pattern is attributed to the last table it named.</summary>
    private RequestPart? RejectedPart(RequestAccess access, in RequestEnd end)
        => end.Error is not null && context.Catalog.Current.Find(NamedTable(access)) is { } table
            ? new RequestPart(PatternKind.Rejected, table.Schema)
            : null;
}
