using System.Net;
using Microsoft.Extensions.Primitives;

namespace DynaCluster.Server.Listeners;

/// <summary>Finds the client behind the proxies of --proxies.</summary>
internal static class ProxyChain
{
    public const string Header = "X-Forwarded-For";

    /// <summary>An IPv4-mapped IPv6 address is treated as IPv4.</summary>
    public static bool IsProxy(IReadOnlyList<IPNetwork> proxies, IPAddress? address)
        => address is not null && proxies.Any(network => network.Contains(address));

    /// <summary>Each proxy appends its peer to X-Forwarded-For, so the last address that is not a trusted proxy is the
    /// client, which may have forged the earlier entries.</summary>
    public static IPAddress? SourceOf(IReadOnlyList<IPNetwork> proxies, IPAddress? peer, StringValues header)
    {
        string[] hops = new HeaderDictionary { [Header] = header }.GetCommaSeparatedValues(Header);
        for (int i = hops.Length - 1; i >= 0 && IsProxy(proxies, peer); i--)
        {
            peer = IPEndPoint.TryParse(hops[i], out IPEndPoint? hop) ? hop.Address : null;
        }

        return peer;
    }
}
