namespace DynaCluster.Tests.Node.Transactions;

/// <summary>What keeps transactions of several groups whole; each is left out once, and then something must go wrong.
/// </summary>
[Flags]
public enum Rules
{
    None = 0,

    /// <summary>A try that the deciding group's leader has given up is never decided.</summary>
    KeepsVoid = 1,

    /// <summary>A decision that began before the present leader, or before old tokens went, is refused.</summary>
    ComparesSince = 2,

    /// <summary>A new leader knows what is locked.</summary>
    LoadsLocks = 4,

    /// <summary>What a transaction only looks at is locked, too.</summary>
    LocksChecks = 8,

    /// <summary>The deciding group looks for the token first.</summary>
    KnowsTokens = 16,

    /// <summary>A failure is told when the deciding group does not know the token, and no other try holds
    /// items.</summary>
    LooksBeforeFailure = 32,

    /// <summary>The client is answered when all groups have done their part.</summary>
    AnswersLast = 64,

    /// <summary>A read of several groups needs two rounds without a change between them.</summary>
    ReadsTwice = 128,

    /// <summary>A read does not count where a transaction is about to write.</summary>
    HeedsLocks = 256,

    /// <summary>What was decided is forgotten when no group may ask for it.</summary>
    KeepsOutcomes = 512,

    All = 1023,
}
