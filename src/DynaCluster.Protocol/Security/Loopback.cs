using System.Net;

namespace DynaCluster.Protocol.Security;

/// <summary>Recognizes loopback addresses, where plaintext traffic does not leave the machine.</summary>
public static class Loopback
{
    /// <summary>An IPv4-mapped IPv6 address is treated as IPv4.</summary>
    public static bool Is(IPAddress? address)
        => address is not null && IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);

    /// <param name="address">host:port.</param>
    public static bool Is(string address)
        => address.StartsWith("localhost:", StringComparison.OrdinalIgnoreCase)
            || (IPEndPoint.TryParse(address, out IPEndPoint? at) && Is(at.Address));

    /// <summary>Replaces a wildcard address with the loopback address that reaches its listener.</summary>
    public static IPAddress InPlaceOfAny(IPAddress address)
        => address.Equals(IPAddress.Any) ? IPAddress.Loopback
            : address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback
            : address;
}
