using System.Globalization;

namespace DynaCluster.Protocol;

/// <summary>Identifies a backup, restore, export or other job.</summary>
public sealed partial class JobId
{
    private const int TimeDigits = 14;
    private const int NumberDigits = 8;

    /// <summary>The last part of the job's ARN, which also names its directory.</summary>
    public string Name => string.Create(CultureInfo.InvariantCulture, $"{CreatedAtMs:D14}-{Number:x8}");

    /// <summary>Creates an id with a nonzero number. System backups have the number 0.</summary>
    public static JobId Create(JobKind kind, DateTimeOffset now, Random random) => new()
    {
        Kind = kind,
        CreatedAtMs = now.ToUnixTimeMilliseconds(),
        Number = (uint)random.NextInt64(1, uint.MaxValue),
    };

    /// <returns>Null if the text is not a <see cref="Name"/>.</returns>
    public static JobId? Parse(JobKind kind, string name)
        => name.Length == TimeDigits + 1 + NumberDigits && name[TimeDigits] == '-'
            && long.TryParse(name[..TimeDigits], NumberStyles.None, CultureInfo.InvariantCulture, out long time)
            && uint.TryParse(
                name[^NumberDigits..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out uint number)
                ? new JobId { Kind = kind, CreatedAtMs = time, Number = number }
                : null;
}

/// <summary>The state of a job in the catalog.</summary>
public sealed partial class Job
{
    /// <summary>The job has work left, which may be only the removal of its files.</summary>
    public bool IsOpen => Phase < JobPhase.Completed;

    /// <summary>The job has neither ended, nor failed, nor been deleted.</summary>
    public bool IsActive => Phase < JobPhase.Cleaning;

    /// <summary>The Unix time from which the job reads changes; 0 if it reads a table as of one time.</summary>
    public long ChangesFromMs => Export?.FromMs ?? Rewind?.FromMs ?? 0;
}

/// <summary>The details of a backup.</summary>
public sealed partial class BackupJob
{
    /// <summary>The child of a timeline's directory that has the files which backups share.</summary>
    public const string FullsName = "fulls";

    /// <summary>The backup stores only what differs from an earlier full one.</summary>
    public bool IsIncremental => Previous is not null;

    /// <summary>Where the files of <see cref="Full"/> are, which is always in the backup's own timeline.</summary>
    /// <param name="directory">The backup's directory, CLUSTER/TIMELINE/backups/JOB.</param>
    /// <returns>Null if the backup is self-contained.</returns>
    public string? FindFullDirectory(string directory)
        => Full is null ? null : $"{string.Join('/', directory.Split('/')[..^2])}/{FullsName}/{Full.Name}";
}

/// <summary>The details of a bulk put.</summary>
public sealed partial class BulkPutJob
{
    /// <summary>The FailureCode of a cancellation.</summary>
    public const string Cancelled = "RequestCancelled";

    /// <summary>How long the record of an operation is kept.</summary>
    public static TimeSpan RecordAge { get; } = TimeSpan.FromDays(90);

    public bool IsAccelerated => Request.PerformanceTier == "ACCELERATED";

    public bool ReportsErrors => Request.OutputS3Configuration.OutputType.Contains("ERROR");

    public bool ReportsConditions => Request.OutputS3Configuration.OutputType.Contains("CONDITION_CHECK_FAILURE");
}
