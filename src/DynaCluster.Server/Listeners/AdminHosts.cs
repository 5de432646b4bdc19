using System.Collections.Frozen;
using System.Net;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// The host names that the admin listener accepts, as a defence against DNS rebinding. A web page whose own name
/// resolves to this machine could read the responses, but the browser sends that name in the Host header.
/// </summary>
/// <param name="bind">The listener's address.</param>
/// <param name="advertised">The name by which others reach this host.</param>
internal sealed class AdminHosts(IPAddress bind, string advertised)
{
    public const string Rule =
        "The Host header is not allowed. Use an IP address, localhost or this server's own name (--advertise).";

    // The last two are a container's names for its host. Docker Desktop and Podman Desktop route them to loopback.
    private readonly FrozenSet<string> _names = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase, "localhost", AsSent(advertised), "host.docker.internal",
        "host.containers.internal");

    private readonly bool _isOpen = !IPAddress.IsLoopback(bind);

    /// <param name="host">Without the port. Empty for an HTTP/1.0 probe; browsers always send a host.</param>
    public bool Allow(string host)
        => host.Length == 0 || IPAddress.TryParse(host, out _) || _names.Contains(host)
            || (_isOpen && !host.Contains('.')); // a container or service name; public sites always have a dot

    /// <summary>Clients send an international name in Punycode.</summary>
    private static string AsSent(string name)
        => Uri.TryCreate($"http://{name}", UriKind.Absolute, out Uri? url) ? url.IdnHost : name;
}
