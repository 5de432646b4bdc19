using DynaCluster.Consensus.Ports;
using DynaCluster.Protocol;
using Google.Protobuf;
using Grpc.Core;

namespace DynaCluster.Node.Keys;

/// <summary>Serves other nodes' requests about keys, on the node port.</summary>
internal sealed class NodeAccessService(KeyEditor editor) : NodeAccess.NodeAccessBase
{
    public override Task<SealingKeys> ExchangeKeyring(SealingKeys request, ServerCallContext context)
    {
        CheckCluster(request.ClusterId);
        if (!TlsListener.IsConfidential(context.GetHttpContext()))
        {
            throw new RpcException(new Status(StatusCode.PermissionDenied, "the keyring is never sent in plaintext"));
        }

        editor.State.Keyring.Add(request.Keys);
        return Task.FromResult(new SealingKeys { Keys = { editor.State.Keyring.Keys } });
    }

    public override async Task<NodeAuthReport> Report(NodeAuthRequest request, ServerCallContext context)
    {
        CheckCluster(request.ClusterId);
        await editor.State.Catalog.WaitForAsync(request.Revision, context.CancellationToken);
        return editor.Report();
    }

    private void CheckCluster(ByteString cluster)
    {
        if (cluster != editor.Cluster)
        {
            throw new RpcException(new Status(StatusCode.PermissionDenied, "this node belongs to another cluster"));
        }
    }
}
