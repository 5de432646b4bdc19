namespace DynaCluster.Model.Errors;

/// <summary>The errors of encryption at rest.</summary>
public static partial class ApiErrors
{
    /// <summary>Only nodes get this error, when they register.</summary>
    public const string MasterKeyRejectedType = "MasterKeyRejected";

    public static ApiError KmsKeyNotEnabled { get; } = InvalidParameter(
        "KMSMasterKeyId can not be specified if Enabled is false. Set Enabled to true, or omit the key");

    public static ApiError SseTypeUnsupported { get; } = InvalidParameter("SSEType AES256 is not supported");

    public static ApiError EncryptedByDefault { get; } = InvalidParameter("Table is already encrypted by default");

    public static ApiError ReplicaKeyWithoutEncryption { get; } = InvalidParameter(
        "KMSMasterKeyId of a replica needs a table with SSESpecification. Enable that with UpdateTable first");

    public static ApiError RotationPending { get; } = Validation(
        "The nodes are still converting their files. Retry when `dyna encryption status` shows that they are done.");

    /// <param name="obstacle">Why the cluster is not encrypted, as a sentence.</param>
    public static ApiError EncryptionUnavailable(string obstacle) => InvalidParameter(
        $"SSESpecification needs encryption at rest. {obstacle} To store the table unencrypted, set Enabled to false");

    public static ApiError NotEncrypted(string obstacle) => Validation($"The cluster is not encrypted. {obstacle}");

    public static ApiError KmsKeyUnknown(string arn) => Validation(
        $"KMS validation error: the key {arn} does not exist here. Add it to the server's --kms-keys, or omit "
        + "KMSMasterKeyId.");

    public static ApiError KmsKeyNotFound(string arn)
        => new("NotFoundException", 400, $"Key '{arn}' does not exist. Add it to the server's --kms-keys.");

    public static ApiError RegionNotEncrypted(string region) => Validation(
        $"A table with SSESpecification cannot have a replica in {region}, because that region does not report "
        + "encryption at rest. Start its nodes with --master-key.");

    public static ApiError NodeLacksMasterKey(string id) => new(
        MasterKeyRejectedType, 400,
        $"The cluster is encrypted with the master key {id}. Start this node with that --master-key, with a version "
        + "that supports encryption.");

    public static ApiError MasterKeyNotShared(string id, ulong node) => new(
        MasterKeyRejectedType, 400,
        $"Node {node} does not have the master key {id}, which is this node's first --master-key. Put the cluster's "
        + "current key first. Make a new key the first one only after every node was restarted with both.");
}
