using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Client;

/// <summary>A client's credentials and TLS settings. By default, requests are unsigned and sent in plaintext.</summary>
public sealed record ClientSecurity
{
    private readonly string? _region;

    /// <summary>
    /// The access key that signs requests. Only requests over TLS or to a loopback address are signed. Other requests
    /// are sent unsigned, and a cluster that requires authentication rejects them.
    /// </summary>
    public AccessCredentials? Credentials { get; init; }

    /// <summary>
    /// For temporary credentials: returns the current ones, which then replace <see cref="Credentials"/> in new
    /// signatures. It must not block. A signature is reused for a minute, so renew credentials earlier than that before
    /// they expire. It needs <see cref="Credentials"/> to be set.
    /// </summary>
    public Func<AccessCredentials>? RenewCredentials { get; init; }

    /// <summary>The cluster's region, which is part of each signature. If it is not set, the client signs for the
    /// region of the server, and the property returns us-east-1.</summary>
    public string Region { get => _region ?? DefaultRegion; init => _region = value; }

    /// <summary>
    /// The path of the cluster's CA certificate (ca.crt). If set, the client uses TLS and validates node certificates
    /// against this CA without checking host names. The file is read for each new connection.
    /// </summary>
    public string? AuthorityFile { get; init; }

    /// <summary>
    /// Whether to use TLS with the system's trusted CAs and host name validation. Ignored if
    /// <see cref="AuthorityFile"/> is set.
    /// </summary>
    public bool UsesTls { get; init; }

    /// <summary>The region for a server that does not name its own.</summary>
    internal string DefaultRegion { get; init; } = "us-east-1";

    internal ChannelSettings ApplyTo(ChannelSettings settings, TimeProvider time) => settings with
    {
        Signing = Credentials is null ? null : new CallSigning(Credentials, Region, time)
        {
            Renew = RenewCredentials,
            UsesServerRegion = _region is null,
        },
        Tls = AuthorityFile is { } file
            ? new ChannelTls { Trusted = () => Authorities.Read(file), Region = Credentials is null ? null : _region }
            : UsesTls ? new ChannelTls() : null,
    };

    /// <summary>Says at once what every connection would fail of.</summary>
    internal void Check()
    {
        if (RenewCredentials is not null && Credentials is null)
        {
            throw new ArgumentException("RenewCredentials is set, but Credentials is not. Set both.");
        }

        if (AuthorityFile is not null)
        {
            Authorities.Read(AuthorityFile);
        }
    }

    /// <summary>Whether calls to this node would go without the credentials.</summary>
    internal bool WithholdsFrom(string address)
        => Credentials is not null && AuthorityFile is null && !UsesTls && !Loopback.Is(address);
}
