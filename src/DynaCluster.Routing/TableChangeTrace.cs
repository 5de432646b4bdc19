using DynaCluster.Protocol;

namespace DynaCluster.Routing;

/// <summary>
/// Looks up the outcome of a table change in the catalog when its response was lost, for example because the catalog's
/// leader stopped. Otherwise the client would get an error, retry, and conflict with its own first request.
/// </summary>
internal sealed class TableChangeTrace
{
    private readonly Func<string, TableDefinition?> _find;
    private readonly string _name;
    private readonly long _requestId;

    /// <summary>The table to be deleted. Its absence is the only trace that a deletion leaves.</summary>
    private readonly TableDefinition? _deleted;

    /// <summary>Tags the request with its id.</summary>
    /// <param name="find">Finds a table in this node's newest copy of the catalog.</param>
    public TableChangeTrace(
        string table, CatalogRequest request, long requestId, Func<string, TableDefinition?> find)
    {
        _find = find;
        _requestId = requestId;
        _name = table;
        request.RequestId = requestId;
        if (request.CreateTable is { } made)
        {
            made.Draft.ChangedBy = requestId; // format 1's first version ignores request ids but stores the draft
        }
        else if (request.DeleteTable is not null)
        {
            _deleted = find(table);
        }
    }

    /// <summary>The table after the change; null if the change was not applied, or another has followed it.</summary>
    public TableDefinition? Find()
    {
        TableDefinition? now = _find(_name);
        if (now?.ChangedBy == _requestId)
        {
            return now;
        }

        if (_deleted is null || (now?.TableUuid == _deleted.TableUuid && now.Status != TableStatus.Deleting))
        {
            return null;
        }

        TableDefinition gone = _deleted.Clone();
        gone.Status = TableStatus.Deleting;
        return gone;
    }
}
