using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;

namespace DynaCluster.Archive.S3;

/// <summary>With path-style addresses, the SDK joins the bucket and a key that begins with a slash without a separator,
/// and so requests another object. For such keys, this client moves the bucket from the endpoint into the path.
/// </summary>
internal sealed class PathStyleS3Client(AWSCredentials credentials, AmazonS3Config config)
    : AmazonS3Client(credentials, config)
{
    protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
    {
        base.CustomizeRuntimePipeline(pipeline);
        pipeline.AddHandlerBefore<Signer>(new LeadingSlashHandler());
    }

    private sealed class LeadingSlashHandler : PipelineHandler
    {
        public override Task<T> InvokeAsync<T>(IExecutionContext executionContext)
        {
            IRequest request = executionContext.RequestContext.Request;
            if (request.PathResources.Values.Any(static key => key.StartsWith('/')))
            {
                request.ResourcePath = request.Endpoint.AbsolutePath.TrimEnd('/') + request.ResourcePath;
                request.Endpoint = new Uri(request.Endpoint, "/");
            }

            return base.InvokeAsync<T>(executionContext);
        }
    }
}
