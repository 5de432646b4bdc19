using System.Collections.Frozen;
using System.Net;
using Microsoft.Extensions.Primitives;

namespace DynaCluster.Router.Requests;

/// <summary>
/// The web origins allowed to call the API: localhost and loopback addresses on any port, plus those that the operator
/// configures. Browsers send the page's origin in the Origin header of every POST (Fetch Standard), even if the page's
/// host name resolves to this machine. SDKs outside browsers send no Origin.
/// </summary>
/// <param name="named">The configured origins, as returned by <see cref="Normalize"/>.</param>
public sealed class PageOrigins(IEnumerable<string> named)
{
    /// <summary>Allows every page. Only DynamoDB Local's -cors can name it.</summary>
    public const string Any = "*";

    /// <summary>The origin of Electron applications. Browsers send "null" for a file, as for a sandboxed page.
    /// </summary>
    private const string Files = "file://";

    private readonly FrozenSet<string> _named = named.ToFrozenSet(StringComparer.Ordinal);

    public static PageOrigins OfThisMachine { get; } = new([]);

    /// <summary>Returns the origin as browsers write it, without the scheme's default port, or null if the text is not
    /// an origin. That includes "null", which pages with an opaque origin send.</summary>
    public static string? Normalize(string? text)
        => Files.Equals(text, StringComparison.OrdinalIgnoreCase) ? Files : Parse(text)?.Origin;

    /// <param name="header">The request's Origin header, which must be present.</param>
    public bool Allow(StringValues header)
        => _named.Contains(Any) || (header.Count == 1 && (Parse(header[0]) is var (origin, host)
            ? IsOwn(host) || _named.Contains(origin)
            : header[0] == Files && _named.Contains(Files)));

    private static bool IsOwn(string host)
        => host == "localhost" || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));

    private static (string Origin, string Host)? Parse(string? text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? page) || page.Host.Length == 0 || page.UserInfo.Length > 0
            || page.PathAndQuery is not ("" or "/") || page.Fragment.Length > 0
            // Uri rewrites the host "loopback" to "localhost", but a network may give that name to any machine.
            || (page.Host == "localhost" && !text.Contains("localhost", StringComparison.OrdinalIgnoreCase)))
        {
            return null;
        }

        string host = page.HostNameType == UriHostNameType.IPv6 ? page.Host : page.IdnHost;
        string port = page.IsDefaultPort ? "" : FormattableString.Invariant($":{page.Port}");
        return ($"{page.Scheme}://{host}{port}", host);
    }
}
