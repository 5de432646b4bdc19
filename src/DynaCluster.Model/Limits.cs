namespace DynaCluster.Model;

/// <summary>All of the product's limits, each with its unit in its name. DynamoDB's own limits come first.</summary>
public static partial class Limits
{
    public const int ItemBytesMax = 400 * 1024;
    public const int NestingDepthMax = 32;

    /// <summary>The same for a value of an expression: it may be compared only, and is checked again where it is
    /// stored.</summary>
    public const int ExpressionDepthMax = 62;

    /// <summary>Encoded bytes that an evaluation may write before it is known that they are no item: an encoding is far
    /// less than so many times as long as DynamoDB's size.</summary>
    public const int EvaluatedBytesMax = 16 * ItemBytesMax;

    /// <summary>Bytes of a bound expression, its values in it as often as they are used; all values of a request are
    /// 2 MB at most.</summary>
    public const int PlanBytesMax = 8 * 1024 * 1024;
    public const int PartitionKeyBytesMax = 2048;
    public const int SortKeyBytesMax = 1024;
    public const int KeyNameBytesMax = 255;

    /// <summary>Characters, all ASCII, of the name of a table or index.</summary>
    public const int TableNameLengthMax = 255;
    public const int AttributeNameBytesMax = 65_535;
    public const int ExpressionBytesMax = 4096;
    public const int ExpressionOperatorsMax = 300;
    public const int InOperandsMax = 100;
    public const int PlaceholderBytesMax = 255;

    /// <summary>
    /// Parentheses open at once in an expression: more than a valid one can have, as each needs an operator of its own.
    /// </summary>
    public const int ExpressionNestingMax = 320;

    /// <summary>Text of parsed expressions that one compiler keeps, per grammar (condition, update,
    /// projection).</summary>
    public const int ExpressionCacheTextBytesMax = 512 * 1024;
    public const int PageBytesMax = 1024 * 1024;
    public const int BatchGetKeysMax = 100;
    public const int BatchGetBytesMax = 16 * 1024 * 1024;

    /// <summary>BatchGetItem's answer as it is sent: items of many tiny values are 14 times as long in JSON. What does
    /// not fit goes back as unprocessed.</summary>
    public const int BatchGetAnswerBytesMax = 24 * 1024 * 1024;
    public const int BatchWriteRequestsMax = 25;
    public const int RequestBodyBytesMax = 16 * 1024 * 1024;
    public const int LocalIndexesMax = 5;
    public const int GlobalIndexesMax = 20;

    /// <summary>HASH attributes, and RANGE attributes, in the key of a global index.</summary>
    public const int IndexKeyAttributesMax = 4;

    /// <summary>Names in NonKeyAttributes over all indexes of a table.</summary>
    public const int ProjectedAttributesMax = 100;
    public const int TablesMax = 2500;

    public const int TableTagsMax = 50;
    public const long ItemCollectionBytesMax = 10L * 1024 * 1024 * 1024;

    /// <summary>Open connections of one door, if the process may open so many times as many files. For each one more
    /// the one that stands for longest is closed behind its request.</summary>
    public const int HttpConnectionsMax = 10_000;
    public const int FilesPerHttpConnection = 4;

    /// <summary>Connections beyond that bound that have not closed yet; more are refused.</summary>
    public const int HttpConnectionsClosingMax = 1_000;
    public const int HttpHeadersMax = 100;

    /// <summary>What one connection may have sent before it was looked at.</summary>
    public const int HttpReceiveBytesMax = 128 * 1024;
    public const int HttpHeadersBytesMax = 32 * 1024;
    public static readonly TimeSpan HttpHeadersDuration = TimeSpan.FromSeconds(30);
    public static readonly TimeSpan HttpIdleDuration = TimeSpan.FromSeconds(130);

    /// <summary>The longest body of a request that runs on the thread which received it.</summary>
    public const int InlineRequestBytesMax = 4 * 1024;

    /// <summary>After a longer request, the connection's next one runs on the thread pool.</summary>
    public static readonly TimeSpan InlineRequestDuration = TimeSpan.FromMilliseconds(2);

    /// <summary>How long such a thread runs requests before it passes the waiting ones to the thread pool.</summary>
    public static readonly TimeSpan SocketLoopRoundDuration = TimeSpan.FromMilliseconds(10);

    /// <summary>From a stop signal to the end of the process.</summary>
    public static readonly TimeSpan StopDuration = TimeSpan.FromSeconds(9);

    /// <summary>Part of <see cref="StopDuration"/> in which requests that have begun may end.</summary>
    public static readonly TimeSpan StopDrainDuration = TimeSpan.FromSeconds(4);

    /// <summary>Log entries appended by one sequencer that are not applied yet.</summary>
    public const int EntriesInFlightMax = 8;
    public const int BytesInFlightMax = 8 * 1024 * 1024;
    public const int EntryOperationsMax = 512;
    public const int EntryBytesMax = 1024 * 1024;

    /// <summary>So much is worth an entry of its own while another one is on its way; less waits for that. Measured
    /// with 64 clients: 64 leaves processors idle, 12 makes more entries than it gains.</summary>
    public const int EntryGatheredOperations = 20;
    public const int EntryGatheredBytes = 128 * 1024;

    /// <summary>So long writes are evaluated for one entry, and one more: conditions may cost much, and other tables
    /// wait.</summary>
    public static readonly TimeSpan EntryEvaluationDuration = TimeSpan.FromMilliseconds(10);

    /// <summary>Bytes of a condition times bytes of the item that a sequencer decides itself: half a millisecond or so.
    /// What may take longer is decided beside it.</summary>
    public const long SequencedConditionWorkMax = 4 * 1024 * 1024;

    /// <summary>Operations of one table that wait for a group's sequencer; above it a write is throttled.</summary>
    public const int SequencerQueueOperationsMax = 4096;
    public const int SequencerQueueBytesMax = 16 * 1024 * 1024;

    /// <summary>The same over all tables of one group.</summary>
    public const int SequencerQueuesBytesMax = 64 * 1024 * 1024;

    /// <summary>What a table's queue may take in one turn before the next table's.</summary>
    public const int SequencerQuantumBytes = 64 * 1024;

    /// <summary>Keys whose last change one sequencer remembers, to spare reading them again.</summary>
    public const int RecentChangesMax = 64 * 1024;
    public const long RecentChangesBytesMax = 8L * 1024 * 1024;

    /// <summary>How long a write waits for its place in the log, and after that for its fate.</summary>
    public const int WriteDeadlineMilliseconds = 10_000;

    /// <summary>How long CreateTable and DeleteTable wait until every group has applied them: they are answered within
    /// <see cref="StopDrainDuration"/> by a node that stops.</summary>
    public const int TableChangeWaitMilliseconds = 3_000;

    public const int DataGroupsMax = 128;

    /// <summary>Actions of one transaction, and reads.</summary>
    public const int TransactionActionsMax = 100;

    /// <summary>DynamoDB bytes of all items that a transaction writes, or reads.</summary>
    public const int TransactionBytesMax = 4 * 1024 * 1024;

    /// <summary>Bytes that a transaction may add to the log, with index entries and old images: it has to fit into a
    /// frame between nodes.</summary>
    public const int TransactionEffectBytesMax = 8 * 1024 * 1024;

    /// <summary>Parts of transactions of several groups that one group holds at a time, and their bytes.</summary>
    public const int PreparedTransactionsMax = 4096;
    public const long PreparedTransactionsBytesMax = 64 * 1024 * 1024;

    /// <summary>How long items are held for a transaction before its outcome is asked for.</summary>
    public static readonly TimeSpan TransactionPatience = TimeSpan.FromSeconds(2);

    /// <summary>For how long a write that was turned away goes before transactions that only look at its
    /// item.</summary>
    public static readonly TimeSpan WantedItemWait = TimeSpan.FromMilliseconds(50);

    /// <summary>Between two attempts at a transaction.</summary>
    public static readonly TimeSpan TransactionPause = TimeSpan.FromMilliseconds(15);

    /// <summary>How often items are read until nothing has changed between two times.</summary>
    public const int TransactionReadRoundsMax = 8;

    /// <summary>The longest time that a write waits for a transaction that reads its item.</summary>
    public static readonly TimeSpan ReadHoldDuration = TimeSpan.FromMilliseconds(200);

    /// <summary>Transactions that a leader remembers to have given up.</summary>
    public const int VoidTriesMax = 4096;

    /// <summary>How long a token keeps a transaction from being done again.</summary>
    public static readonly TimeSpan TransactionTokenLife = TimeSpan.FromMinutes(10);

    /// <summary>The tokens in one message of a table's handover. Each takes at most about 500 bytes.</summary>
    public const int HandedTokensMax = 1000;
}
