namespace DynaCluster.Server;

/// <summary>The server's exit codes, documented in docs/reference/exit-codes.md.</summary>
public static class ExitCodes
{
    public const int Clean = 0;

    /// <summary>Something outside the options prevents the start: a port, the data folder, its content.</summary>
    public const int CannotStart = 1;

    /// <summary>The answer to --health: it does not serve requests, or does not run.</summary>
    public const int NotReady = 1;

    public const int SalvageFailed = 1;

    public const int WrongOptions = 2;

    /// <summary>The server did not stop in time after a signal.</summary>
    public const int StopTimedOut = 3;

    /// <summary>A part could not go on rightly, e.g. a failed sync of the disk (ProcessEnd ends the process).</summary>
    public const int Fatal = 70;

    /// <summary>A signal has ended a salvage.</summary>
    public const int Interrupted = 130;
}
