using System.Globalization;
using System.Net;

namespace DynaCluster.Policies.Vocabulary;

/// <summary>Parses IP addresses and CIDR ranges. An IPv4-mapped IPv6 address is treated as IPv4.</summary>
public static class AddressRange
{
    private const int MappedPrefixBits = 96;

    /// <summary>Accepts an address, or an address with a prefix length. The bits after the prefix are ignored.
    /// </summary>
    public static IPNetwork? Parse(string text)
    {
        string[] parts = text.Split('/', 2);

        // The platform also accepts forms such as 10.1 and 010.0.0.1, which do not mean what they seem to.
        if (!IPAddress.TryParse(parts[0], out IPAddress? address) || parts[0].AsSpan().ContainsAny('%', '[')
            || (!parts[0].Contains(':') && address.ToString() != parts[0]))
        {
            return null;
        }

        int bitsMax = 8 * address.GetAddressBytes().Length;
        int bits = bitsMax;
        if (parts.Length == 2
            && (!int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out bits) || bits > bitsMax))
        {
            return null;
        }

        if (address.IsIPv4MappedToIPv6 && bits >= MappedPrefixBits)
        {
            (address, bits) = (address.MapToIPv4(), bits - MappedPrefixBits);
        }

        byte[] bytes = address.GetAddressBytes();
        for (int bit = bits; bit < 8 * bytes.Length; bit++)
        {
            bytes[bit / 8] &= unchecked((byte)~(0x80 >> (bit % 8)));
        }

        return new IPNetwork(new IPAddress(bytes), bits);
    }

    public static IPAddress? Normalize(IPAddress? address)
        => address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address;
}
