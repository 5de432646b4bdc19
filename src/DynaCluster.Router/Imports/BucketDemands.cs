using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Imports;

/// <summary>The s3: actions that imports and exports need. The server uses one identity for all buckets, so only these
/// keep users from each other's files.</summary>
internal static class BucketDemands
{
    public static Demand ToList(string bucket, string prefix) => new("s3:ListBucket", $"arn:aws:s3:::{bucket}")
    {
        Details = new GivenValues().With(ConditionName.BucketPrefix, prefix),
    };

    public static IEnumerable<Demand> ToRead(string bucket, string key) => OnObject("s3:GetObject", bucket, key);

    public static IEnumerable<Demand> ToExport(string bucket, string prefix) => OnObject(
        "s3:PutObject", bucket,
        prefix.TrimEnd('/') is { Length: > 0 } start ? $"{start}/AWSDynamoDB/*" : "AWSDynamoDB/*");

    /// <summary>If the bucket is a directory, several keys name the same file, so its plain key is needed as well.
    /// </summary>
    private static IEnumerable<Demand> OnObject(string action, string bucket, string key)
    {
        List<string> segments = [];
        foreach (string segment in key.Split('/').Where(static one => one is not ("" or ".")))
        {
            if (segment == ".." && segments.Count > 0)
            {
                segments.RemoveAt(segments.Count - 1);
            }
            else
            {
                segments.Add(segment);
            }
        }

        return ((string[])[key, string.Join('/', segments)]).Distinct()
            .Select(one => new Demand(action, $"arn:aws:s3:::{bucket}/{one}"));
    }
}
