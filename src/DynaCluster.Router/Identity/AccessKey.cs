using DynaCluster.Placement.Identity;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Router.Identity;

/// <summary>A valid access key, or the key of a session.</summary>
/// <param name="Token">The session token that must come with each request; empty for an access key.</param>
internal sealed record AccessKey(Caller Caller, string Secret, string Token = "")
{
    /// <param name="scope">day/region/service/aws4_request, checked.</param>
    public ShortHash Derive(string scope) => new(SigV4.DeriveKey(Secret, scope));

    /// <summary>Without the secret, so that no log gets it.</summary>
    public override string ToString() => Caller.KeyId;
}
