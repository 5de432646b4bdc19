namespace DynaCluster.Model;

/// <summary>The limits that several types use, each with its unit in its name. DynamoDB's own come first.</summary>
public static partial class Limits
{
    public const int ItemBytesMax = 400 * 1024;
    public const int NestingDepthMax = 32;

    /// <summary>The nesting limit of an expression value, which may be used only in a comparison. It is checked again
    /// if it is stored.</summary>
    public const int ExpressionDepthMax = 62;

    public const int PartitionKeyBytesMax = 2048;
    public const int SortKeyBytesMax = 1024;
    public const int KeyNameBytesMax = 255;

    /// <summary>Characters, all ASCII, of the name of a table or index.</summary>
    public const int TableNameLengthMax = 255;
    public const int AttributeNameBytesMax = 65_535;
    public const int ExpressionBytesMax = 4096;

    public const int PageBytesMax = 1024 * 1024;
    public const int BatchGetKeysMax = 100;

    /// <summary>The size of a BatchGetItem response as sent: items with many tiny values are 14 times as long in JSON.
    /// Keys whose items do not fit are returned as unprocessed.</summary>
    public const int BatchGetAnswerBytesMax = 24 * 1024 * 1024;
    public const int BatchWriteRequestsMax = 25;
    public const int RequestBodyBytesMax = 16 * 1024 * 1024;
    public const int LocalIndexesMax = 5;
    public const int GlobalIndexesMax = 20;

    /// <summary>Names in NonKeyAttributes over all indexes of a table.</summary>
    public const int ProjectedAttributesMax = 100;
    public const int TablesMax = 2500;

    public const int TableTagsMax = 50;

    /// <summary>The unprocessed bytes that are buffered for one connection.</summary>
    public const int HttpReceiveBytesMax = 128 * 1024;
    public const int HttpHeadersBytesMax = 32 * 1024;
    public static readonly TimeSpan HttpIdleDuration = TimeSpan.FromSeconds(130);

    /// <summary>The longest body of a request that runs on the thread which received it.</summary>
    public const int InlineRequestBytesMax = 4 * 1024;

    /// <summary>After a longer request, the connection's next one runs on the thread pool.</summary>
    public static readonly TimeSpan InlineRequestDuration = TimeSpan.FromMilliseconds(2);

    /// <summary>How long such a thread runs requests before it passes the waiting ones to the thread pool.</summary>
    public static readonly TimeSpan SocketLoopRoundDuration = TimeSpan.FromMilliseconds(10);

    /// <summary>From a stop signal to the end of the process.</summary>
    public static readonly TimeSpan StopDuration = TimeSpan.FromSeconds(9);

    public const int EntryBytesMax = 1024 * 1024;

    /// <summary>How long a write waits to be appended to the log, and then for its outcome.</summary>
    public const int WriteDeadlineMilliseconds = 10_000;

    /// <summary>How long CreateTable and DeleteTable wait for every group to apply them. It is short enough for a
    /// stopping node to respond within the time that it gives requests to end.</summary>
    public const int TableChangeWaitMilliseconds = 3_000;

    public const int DataGroupsMax = 512;

    /// <summary>The actions of one write or read transaction.</summary>
    public const int TransactionActionsMax = 100;

    /// <summary>DynamoDB bytes of all items that a transaction writes, or reads.</summary>
    public const int TransactionBytesMax = 4 * 1024 * 1024;

    /// <summary>How long items stay locked for a transaction before its outcome is requested.</summary>
    public static readonly TimeSpan TransactionPatience = TimeSpan.FromSeconds(2);

    /// <summary>The pause between attempts at a transaction.</summary>
    public static readonly TimeSpan TransactionPause = TimeSpan.FromMilliseconds(15);

    /// <summary>How long a token prevents a transaction from being applied again.</summary>
    public static readonly TimeSpan TransactionTokenLife = TimeSpan.FromMinutes(10);

    /// <summary>How many cancelled transactions with different items may use one token within its lifetime.</summary>
    public const int TokenRequestsMax = 16;

    /// <summary>The tokens in one message of a table's handover. Each takes at most about 500 bytes.</summary>
    public const int HandedTokensMax = 1000;
}
