using System.Collections.Frozen;

namespace DynaCluster.Placement.Catalog;

/// <summary>The built-in policies, which are named after IAM's managed policies.</summary>
public static class ManagedPolicies
{
    public const string ReadOnly = "AmazonDynamoDBReadOnlyAccess";
    public const string FullAccess = "AmazonDynamoDBFullAccess";
    public const string Administrator = "AdministratorAccess";

    private const string ClusterReads = """
        "dynacluster:ArchiveStatus", "dynacluster:ClusterStatus", "dynacluster:DescribeLoad",
                "dynacluster:ListJobs", "dynacluster:ListTransactions", "dynacluster:MetricHistory",
                "dynacluster:RegionStatus", "dynacluster:ServerReflectionInfo", "dynacluster:VerifyGroup",
                "dynacluster:VerifyTable", "dynacluster:CapacityStatus", "dynacluster:HeatMap", "dynacluster:Usage",
                "dynacluster:EncryptionStatus", "dynacluster:AccessPatterns", "application-autoscaling:Describe*",
                "application-autoscaling:ListTagsForResource"
        """;

    private const string StreamReads = """
        "dynamodb:DescribeStream", "dynamodb:GetRecords", "dynamodb:GetShardIterator", "dynamodb:ListStreams"
        """;

    private const string ReadOnlyDocument = $$$"""
        {
          "Version": "2012-10-17",
          "Statement": [
            {
              "Effect": "Allow",
              "Action": [
                "dynamodb:BatchGetItem", "dynamodb:Describe*", "dynamodb:Get*", "dynamodb:List*", "dynamodb:Query",
                "dynamodb:Scan", "dynamodb:SearchVectors",
                {{{ClusterReads}}}
              ],
              "Resource": "*"
            },
            {
              "Effect": "Allow",
              "Action": "dynamodb:PartiQLSelect",
              "Resource": "*",
              "Condition": { "Null": { "dynacluster:ConditionCheck": "true" } }
            }
          ]
        }
        """;

    private const string FullActions = $"""
        "dynamodb:*", "s3:GetObject", "s3:ListBucket", "s3:PutObject",
                "dynacluster:BeginLoad", "dynacluster:Load", "dynacluster:NoteLoad", "application-autoscaling:*",
                "dynacluster:RecentRequests", "dynacluster:ResetPatterns",
                {ClusterReads}
        """;

    public static IReadOnlyDictionary<string, string> Documents { get; } = new Dictionary<string, string>
    {
        [ReadOnly] = ReadOnlyDocument,
        [FullAccess] = Allowing(FullActions),
        [FullAccess + "_v2"] = Allowing(FullActions),
        [Administrator] = Allowing("\"*\""),
        ["AWSLambdaDynamoDBExecutionRole"] = Allowing(StreamReads),
        ["AWSLambdaInvocation-DynamoDB"] = Allowing(StreamReads),
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>Whether a user with only this policy needs no record.</summary>
    public static bool IsBasic(string name) => name is ReadOnly or FullAccess or Administrator;

    private static string Allowing(string actions) => $$"""
        {
          "Version": "2012-10-17",
          "Statement": [
            {
              "Effect": "Allow",
              "Action": [
                {{actions}}
              ],
              "Resource": "*"
            }
          ]
        }
        """;
}
