namespace DynaCluster.Policies.Evaluation;

/// <summary>Kinds of statements that do not apply to a side effect of a request, because their authors had no reason to
/// consider it.</summary>
[Flags]
public enum IgnoredStatements
{
    None = 0,

    /// <summary>Those with NotAction. The request has another action, which they may exempt.</summary>
    NotAction = 1,

    /// <summary>Those with NotResource. The request names another resource, which they may exempt.</summary>
    NotResource = 2,

    /// <summary>Those with conditions on items, transactions or new tags, which the request cannot meet.</summary>
    OnParameters = 4,
}
