using System.IO.Enumeration;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.Requests;

/// <summary>The KMS keys that requests may name. They are only names for the master key.</summary>
internal static class KmsKeys
{
    public const int IdLengthMax = 2048;

    private const string ManagedAlias = "alias/aws/dynamodb";

    /// <summary>The ARN of the AWS managed key. It depends on no key material, so it survives a rotation.</summary>
    public static string ManagedArn(string region, string account)
    {
        Guid id = new(SHA256.HashData(Encoding.UTF8.GetBytes($"{region}:{account}")).AsSpan(0, 16), bigEndian: true);
        return $"arn:aws:kms:{region}:{account}:key/{id}";
    }

    /// <summary>The ARN for a key id, an alias or an ARN. The AWS managed key's alias resolves to that key.</summary>
    public static string ArnOf(string id, string region, string account)
    {
        string prefix = $"arn:aws:kms:{region}:{account}:";
        string arn = id.StartsWith("arn:", StringComparison.Ordinal) ? id
            : id.StartsWith("alias/", StringComparison.Ordinal) ? prefix + id
            : $"{prefix}key/{id}";
        return arn == prefix + ManagedAlias ? ManagedArn(region, account) : arn;
    }

    /// <summary>Whether --kms-keys matches this ARN of a customer managed key.</summary>
    public static bool IsConfigured(string arn, RouterOptions options) => arn.Length <= IdLengthMax
        && arn.Split(':', 6) is ["arn", _, "kms", _, _, _]
        && options.KmsKeys.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, arn, ignoreCase: false));

    /// <returns>The ARN of a customer managed key, or empty for the AWS managed key.</returns>
    public static Outcome<string> Resolve(string id, string region, RouterOptions options)
    {
        string arn = ArnOf(id, region, options.Account);
        return id.Length == 0 || arn == ManagedArn(region, options.Account) ? ""
            : IsConfigured(arn, options) ? arn
            : ApiErrors.KmsKeyUnknown(arn[..Math.Min(arn.Length, IdLengthMax)]);
    }

    public static void CheckType(SSESpecification? asked, string path, ref Constraints constraints)
        => constraints.OneOf(asked is { HasSseType: true } ? asked.SseType : null, path + ".sSEType", "AES256", "KMS");

    /// <returns>Null for the AWS owned key.</returns>
    public static Outcome<TableEncryption?> Resolve(SSESpecification? asked, string path, RouterOptions options)
    {
        Constraints constraints = default;
        CheckType(asked, path, ref constraints);
        if (constraints.Error is { } invalid)
        {
            return invalid;
        }

        if (asked is not { Enabled: true })
        {
            return asked is { KmsMasterKeyId.Length: > 0 } ? ApiErrors.KmsKeyNotEnabled : (TableEncryption?)null;
        }

        Outcome<string> key = asked.SseType == "AES256"
            ? ApiErrors.SseTypeUnsupported
            : Resolve(asked.KmsMasterKeyId, options.Region, options);
        return key.Error is { } error ? error : new TableEncryption { KmsKey = key.Value };
    }
}
