namespace DynaCluster.Model;

/// <summary>Bounds of the delivery to Kinesis destinations.</summary>
public static partial class Limits
{

    /// <summary>Every stream accepts a record whose data and partition key have this size. A stream can be configured
    /// for larger ones.</summary>
    public const int KinesisRecordBytesDefault = 1024 * 1024;
}
