namespace DynaCluster.Tests.Node.Transactions;

/// <summary>A state of the model: a small number for each field, so that states are compared as texts.</summary>
internal static class ModelState
{
    /// <summary>Of the whole system.</summary>
    internal enum Field
    {
        EpochX,
        LeadersX,
        LeadersY,
        VersionX,
        VersionY,
        WriterWroteY,
        ReaderStep,
        ReaderX,
        ReaderY,
        ReaderSawLock,
        ReaderChanged,
        Wrong,
        Count,
    }

    /// <summary>Of each try.</summary>
    internal enum Of
    {
        Router,
        Since,
        Prepare,
        Decide,
        Settle,
        Asked,
        Holds,
        KnownToHold,
        IsVoid,
        IsInLedger,
        IsDecided,
        SawX,
        SawY,
        WroteX,
        WroteY,
        Count,
    }

    internal enum Driver
    {
        Waits,
        Prepares,
        Decides,
        Finishes,
        Answered,
        ToldFailure,
        Left,
    }

    /// <summary>A message, and what is answered to it, on its way.</summary>
    internal enum Message
    {
        None,
        Sent,
        Done,
        Refused,
        Void,
        Repeated,
        Received,
    }

    internal enum Settling
    {
        None,
        Commit,
        Drop,
        Done,
    }

    public static ref char At(char[] state, Field field) => ref state[(int)field];

    public static ref char At(char[] state, int one, Of field)
        => ref state[(int)Field.Count + (one * (int)Of.Count) + (int)field];

    public static bool Is(char[] state, int one, Of field) => At(state, one, field) != 0;

    public static void Set<T>(char[] state, int one, Of field, T value)
        where T : struct, Enum
        => At(state, one, field) = (char)Convert.ToInt32(value, null);
}
