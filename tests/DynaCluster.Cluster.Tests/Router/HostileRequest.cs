namespace DynaCluster.Cluster.Tests.Router;

/// <summary>A request with one list or map of any length.</summary>
/// <param name="Target">The X-Amz-Target, the path of a gRPC method, or empty for a form.</param>
/// <param name="Member">The path of the list or map.</param>
/// <param name="Limit">Its greatest valid length.</param>
/// <param name="Body">Makes the body for a length.</param>
internal sealed record HostileRequest(string Target, string Member, int Limit, Func<int, byte[]> Body)
{
    /// <summary>The length at which the body has about so many bytes.</summary>
    public int LengthFor(int bytes) => (int)(1000L * bytes / Math.Max(1000, Body(2000).Length - Body(1000).Length));

    public override string ToString() => $"{Target} {Member}";
}
