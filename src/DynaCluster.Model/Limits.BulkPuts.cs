namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>Concurrent bulk puts of each performance tier, as in DynamoDB.</summary>
    public const int BulkPutsMax = 5;

    public const long BulkPutUnitsMin = 1024;

    /// <summary>An export's FilterSpecification together with its compiled form, both of which the catalog stores.
    /// </summary>
    public const int ExportFilterBytesMax = 1024 * 1024;
}
