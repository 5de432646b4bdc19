using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tables;

/// <summary>DescribeKey of the Key Management Service, which Terraform calls for every table with a key or a replica.
/// </summary>
internal sealed class DescribeKeyOperation(RouterContext context)
    : MessageOperation<DescribeKeyInput, DescribeKeyOutput>(Target)
{
    /// <summary>Its X-Amz-Target and its name.</summary>
    public const string Target = "TrentService.DescribeKey";

    /// <summary>The service in signatures.</summary>
    public const string Service = "kms";

    private const string KeySpec = "SYMMETRIC_DEFAULT";

    protected override IEnumerable<Demand> DemandsOf(DescribeKeyInput request) => [];

    protected override ValueTask<Outcome<DescribeKeyOutput>> ActAsync(
        DescribeKeyInput request, RequestAccess access, CancellationToken token) => new(Describe(request));

    private Outcome<DescribeKeyOutput> Describe(DescribeKeyInput request)
    {
        Constraints constraints = default;
        constraints.Required(request.HasKeyId, "keyId");
        constraints.Length(request.KeyId.Length, request.HasKeyId ? 1 : 0, KmsKeys.IdLengthMax, request.KeyId, "keyId");
        if (constraints.Error is { } invalid)
        {
            return invalid;
        }

        RouterOptions options = context.Options;
        string arn = KmsKeys.ArnOf(request.KeyId, options.Region, options.Account);
        bool isManaged = arn == KmsKeys.ManagedArn(options.Region, options.Account);
        return !isManaged && !KmsKeys.IsConfigured(arn, options) ? ApiErrors.KmsKeyNotFound(arn) : new DescribeKeyOutput
        {
            KeyMetadata = new KeyMetadata
            {
                AwsAccountId = arn.Split(':')[4],
                KeyId = arn[(arn.IndexOf('/', StringComparison.Ordinal) + 1)..],
                Arn = arn,
                CreationDateMs = context.Catalog.Current.Cluster.CreatedAtMs,
                Enabled = true,
                Description = "A name for the master key of DynaCluster",
                KeyUsage = "ENCRYPT_DECRYPT",
                KeyState = "Enabled",
                Origin = "AWS_KMS",
                KeyManager = isManaged ? "AWS" : "CUSTOMER",
                KeySpec = KeySpec,
                CustomerMasterKeySpec = KeySpec,
                EncryptionAlgorithms = { KeySpec },
            },
        };
    }
}
