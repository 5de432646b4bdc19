namespace DynaCluster.Model.Errors;

/// <summary>Why a request was throttled. The numbers are sent between nodes.</summary>
public enum ThrottleCause : byte
{
    Provisioned = 1,

    /// <summary>The maximum of an on-demand table or index.</summary>
    Ceiling = 2,

    /// <summary>In strict mode, the limit of one key range or the warm throughput.</summary>
    KeyRange = 3,

    /// <summary>In strict mode, the quota of one table.</summary>
    Quota = 4,

    /// <summary>A node or a queue could not keep up. Callers see the reason of a key range.</summary>
    Overload = 5,
}

/// <summary>The limit that a request has met.</summary>
/// <param name="Table">The table's id; 0 if only the router knows it.</param>
/// <param name="Index">The id of the GSI; 0 for the table itself.</param>
public sealed record Throttle(ThrottleCause Cause, uint Table = 0, uint Index = 0);

/// <summary>DynamoDB's description of a <see cref="Throttle"/>.</summary>
/// <param name="Reason">For example TableReadProvisionedThroughputExceeded.</param>
/// <param name="Resource">The ARN of the table or index.</param>
public sealed record ThrottlingReason(string Reason, string Resource)
{
    public static string NameOf(ThrottleCause cause, bool isIndex, bool isWrite)
        => (isIndex ? "Index" : "Table") + (isWrite ? "Write" : "Read") + cause switch
        {
            ThrottleCause.Provisioned => "ProvisionedThroughputExceeded",
            ThrottleCause.Ceiling => "MaxOnDemandThroughputExceeded",
            ThrottleCause.Quota => "AccountLimitExceeded",
            _ => "KeyRangeThroughputExceeded",
        };
}
