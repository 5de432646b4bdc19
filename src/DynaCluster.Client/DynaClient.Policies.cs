using DynaCluster.Protocol.Api;

namespace DynaCluster.Client;

// Resource policies of tables and streams.
public sealed partial class DynaClient
{
    /// <summary>Attaches a resource policy to a table or stream, replacing its current one.</summary>
    /// <returns>The policy's revision id.</returns>
    /// <exception cref="Errors.ValidationException">The policy is invalid or unsupported.</exception>
    public async Task<string> PutResourcePolicyAsync(
        PutResourcePolicyRequest request, CancellationToken token = default)
        => (await CallAsync(
            static (node, sent, options) => node.PutResourcePolicyAsync(sent, options), request, s_change, token))
            .RevisionId;

    /// <summary>Returns the resource policy of a table or stream.</summary>
    /// <exception cref="Errors.DynaException">PolicyNotFoundException if it has none.</exception>
    public async Task<GetResourcePolicyResponse> GetResourcePolicyAsync(string arn, CancellationToken token = default)
        => await CallAsync(
            static (node, request, options) => node.GetResourcePolicyAsync(request, options),
            new GetResourcePolicyRequest { ResourceArn = arn }, s_look, token);

    /// <summary>Deletes the resource policy of a table or stream, if it has one.</summary>
    public async Task DeleteResourcePolicyAsync(DeleteResourcePolicyRequest request, CancellationToken token = default)
        => await CallAsync(
            static (node, sent, options) => node.DeleteResourcePolicyAsync(sent, options), request, s_change, token);
}
