using System.Collections.Frozen;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Router.Requests;

/// <summary>The actions on items.</summary>
internal static class ItemActions
{
    public static readonly PolicyAction GetItem = PolicyAction.Of("GetItem");
    public static readonly PolicyAction PutItem = PolicyAction.Of("PutItem");
    public static readonly PolicyAction UpdateItem = PolicyAction.Of("UpdateItem");
    public static readonly PolicyAction DeleteItem = PolicyAction.Of("DeleteItem");
    public static readonly PolicyAction ConditionCheckItem = PolicyAction.Of("ConditionCheckItem");
    public static readonly PolicyAction BatchGetItem = PolicyAction.Of("BatchGetItem");
    public static readonly PolicyAction BatchWriteItem = PolicyAction.Of("BatchWriteItem");
    public static readonly PolicyAction BulkPutItems = PolicyAction.Of("BulkPutItems");
    public static readonly PolicyAction Query = PolicyAction.Of("Query");
    public static readonly PolicyAction Scan = PolicyAction.Of("Scan");
    public static readonly PolicyAction SearchVectors = PolicyAction.Of("SearchVectors");
    public static readonly PolicyAction PartiQlSelect = PolicyAction.Of("PartiQLSelect");
    public static readonly PolicyAction PartiQlInsert = PolicyAction.Of("PartiQLInsert");
    public static readonly PolicyAction PartiQlUpdate = PolicyAction.Of("PartiQLUpdate");
    public static readonly PolicyAction PartiQlDelete = PolicyAction.Of("PartiQLDelete");

    private static readonly FrozenDictionary<PolicyAction, PolicyAction> s_dax = PolicyAction.DenyOnly["dax"]
        .ToFrozenDictionary(static action => PolicyAction.Of(action.Name["dax:".Length..]));

    public static IReadOnlyList<PolicyAction> All { get; } =
    [
        GetItem, PutItem, UpdateItem, DeleteItem, ConditionCheckItem, BatchGetItem, BatchWriteItem, Query, Scan,
        SearchVectors, PartiQlSelect, PartiQlInsert, PartiQlUpdate, PartiQlDelete,
    ];

    public static PolicyAction Of(WriteKind kind) => kind switch
    {
        WriteKind.Put => PutItem,
        WriteKind.Update => UpdateItem,
        WriteKind.Delete => DeleteItem,
        _ => ConditionCheckItem,
    };

    /// <summary>The PartiQL action that corresponds to an item operation's action.</summary>
    public static PolicyAction InStatement(PolicyAction action)
        => action == PutItem ? PartiQlInsert
            : action == UpdateItem ? PartiQlUpdate
            : action == DeleteItem ? PartiQlDelete
            : PartiQlSelect;

    public static PolicyAction InDax(PolicyAction action) => s_dax[action];
}
