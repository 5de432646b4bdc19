using System.Net;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using DynaCluster.Archive.Aws;
using DynaCluster.Archive.Stores;

namespace DynaCluster.Archive.S3;

/// <summary>A node's client for one S3-compatible store. The AWS SDK is not loaded until one is created. Thread-safe.
/// </summary>
public sealed class S3Connection : IDisposable
{
    internal const string NoSuchBucket = "S3NoSuchBucket";

    private const string OtherRegion = "S3PermanentRedirect";

    /// <summary>A slower transfer counts as stalled.</summary>
    private const double BytesPerSecondMin = 128 * 1024;

    private readonly S3Settings _settings;
    private readonly TimeProvider _time;

    /// <param name="variables">Returns an environment variable, or null if it is empty or not set.</param>
    /// <exception cref="IOException">There are no usable credentials.</exception>
    public S3Connection(S3Settings settings, Func<string, string?> variables, TimeProvider time)
    {
        (_settings, _time) = (settings, time);
        AWSCredentials credentials = new ServerCredentials("S3", settings.Region, settings.CallDuration, variables)
            .CreateProvider(settings.UsesInstanceCredentials);
        AmazonS3Config config = settings.Endpoint is { } url
            ? new() { ServiceURL = url, AuthenticationRegion = settings.Region }
            : new() { RegionEndpoint = RegionEndpoint.GetBySystemName(settings.Region) };
        ServerCredentials.Configure(config);

        // Many other stores support neither bucket subdomains nor the SDK's default checksums.
        config.ForcePathStyle = true;
        config.RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED;
        config.ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED;
        Client = new PathStyleS3Client(credentials, config);
    }

    internal AmazonS3Client Client { get; }

    public IObjectStore OpenArchive(S3Location archive)
        => new S3Store(this, new BucketAccess(archive.Bucket), archive.Prefix);

    /// <param name="archive">This node's archive, if it is in the same store.</param>
    public IBuckets OpenBuckets(S3Location? archive) => new S3Buckets(this, archive);

    /// <summary>The period for which the archive's bucket locks each new file.</summary>
    /// <returns>0 if the bucket has no default retention, or the store does not tell.</returns>
    public async Task<int> FindObjectLockDaysAsync(S3Location archive, CancellationToken token)
    {
        const int DaysPerYear = 365;
        try
        {
            GetObjectLockConfigurationResponse response = await CallAsync(
                $"read the Object Lock settings of {archive}",
                (_, deadline)
                    => Client.GetObjectLockConfigurationAsync(new() { BucketName = archive.Bucket }, deadline),
                token);
            DefaultRetention? retention = response.ObjectLockConfiguration?.Rule?.DefaultRetention;
            return retention?.Days ?? (retention?.Years * DaysPerYear) ?? 0;
        }
        catch (IOException)
        {
            return 0; // a bucket without Object Lock responds with an error too
        }
    }

    public void Dispose() => Client.Dispose();

    /// <summary>Runs a call within its time limit, and turns every failure into an IOException.</summary>
    /// <param name="action">Completes the sentence "Cannot …".</param>
    /// <param name="call">Gets a function that restarts the time limit for the transfer of so many bytes.</param>
    internal async Task<T> CallAsync<T>(
        string action, Func<Action<long>, CancellationToken, Task<T>> call, CancellationToken token)
    {
        using CancellationTokenSource late = new(_settings.CallDuration, _time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        void Allow(long bytes)
            => late.CancelAfter(_settings.CallDuration + TimeSpan.FromSeconds(bytes / BytesPerSecondMin));

        try
        {
            return await call(Allow, either.Token).WaitAsync(either.Token); // credential providers ignore the token
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            token.ThrowIfCancellationRequested();
            string? code = failure is AmazonS3Exception rejected ? CodeOf(rejected) : null;
            string reason = late.IsCancellationRequested ? "The store did not respond in time."
                : failure is ProcessAWSCredentialException ? "The profile's credential_process failed."
                : code == OtherRegion ? "The bucket is in another region. Start the nodes with its --s3-region."
                : failure.Message;
            string message = $"Cannot {action} at {_settings.Endpoint ?? $"Amazon S3 in {_settings.Region}"}: {reason}";
            throw code is null ? new IOException(message, failure) : new BucketException(code, message);
        }
    }

    /// <returns>Null if a retry may succeed.</returns>
    private static string? CodeOf(AmazonS3Exception rejected) => rejected switch
    {
        { ErrorCode: "NoSuchBucket" or "InvalidBucketName" } => NoSuchBucket,
        { ErrorCode: "RequestTimeout" or "RequestTimeTooSkewed" or "ExpiredToken" or "IncompleteBody" } => null,
        { ErrorCode: "BadDigest" or "XAmzContentSHA256Mismatch" or "KMS.ThrottlingException" } => null,
        { StatusCode: HttpStatusCode.MovedPermanently } or { ErrorCode: "IllegalLocationConstraintException" }
            => OtherRegion,
        { ErrorCode: "AuthorizationHeaderMalformed" } when rejected.Message.Contains("region", StringComparison.Ordinal)
            => OtherRegion,
        { StatusCode: HttpStatusCode.BadRequest or HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden }
            => BucketException.AccessDenied,

        // The store lacks the operation or the requested encryption.
        { StatusCode: HttpStatusCode.MethodNotAllowed or HttpStatusCode.NotImplemented }
            => BucketException.AccessDenied,
        _ => null,
    };
}
