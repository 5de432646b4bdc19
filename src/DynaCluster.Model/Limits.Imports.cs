namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>The number of recent import jobs that the catalog keeps.</summary>
    public const int ImportJobsMax = 100;

    /// <summary>The errors whose details a job keeps. All errors are counted.</summary>
    public const int ImportErrorsMax = 100;

    /// <summary>The length of an error's message or file name.</summary>
    public const int ImportErrorLengthMax = 300;

    /// <summary>The size of a job's initial description, or of a progress report.</summary>
    public const int ImportJobBytesMax = 256 * 1024;

    /// <summary>As in DynamoDB.</summary>
    public const int ImportFilesMax = 50_000;

    /// <summary>The text of one item in a file: escapes, types and indentation make it many times its size.</summary>
    public const int ImportRowBytesMax = 8 * 1024 * 1024;

    public const int LoadRowsMax = 1_000;

    /// <summary>A request is sent when its rows reach this many bytes.</summary>
    public const int LoadBytes = 480 * 1024;

    /// <summary>As in spreadsheets.</summary>
    public const int CsvColumnsMax = 16_384;
}
