using DynaCluster.Placement.Identity;

namespace DynaCluster.Router.Identity;

/// <summary>What a DAX client sends to authenticate its connection. It is verified when a request needs it.</summary>
/// <param name="Token">Empty if there is no session.</param>
internal sealed record ConnectionSignature(
    string KeyId, string Signature, string StringToSign, string Token, DateTimeOffset ReceivedAt)
{
    /// <summary>The last successful verification, which holds for as long as these are the cluster's keys.</summary>
    public (AccessKeys Keys, Caller Caller, DateTimeOffset Ends)? Verified { get; set; }

    /// <summary>Without the signature and the token, so that no log gets them.</summary>
    public override string ToString() => KeyId;
}
