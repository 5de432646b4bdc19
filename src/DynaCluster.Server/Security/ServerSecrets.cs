using System.Diagnostics.Metrics;
using System.Net.Security;
using DynaCluster.Consensus.Ports;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Keys;
using DynaCluster.Placement.Identity;
using DynaCluster.Protocol.Security;
using DynaCluster.Server.Options;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Server.Security;

/// <summary>
/// The contents of the files that the security options name. All are read before anything else starts, so an invalid
/// file changes nothing. Certificates are then monitored for changes.
/// </summary>
public sealed class ServerSecrets : IAsyncDisposable
{
    private readonly CertificateMonitor[] _watches;

    /// <exception cref="StartRefusedException">A file cannot be used.</exception>
    public ServerSecrets(ServerOptions options, ILogger log, NodeKeys? keys = null)
    {
        Keys = keys ?? NodeKeys.None;
        SecurityOptions security = options.Security;
        KeyringFile = security.Keyring ?? Path.Combine(options.Data, Keyring.FileName);
        Keyring = Read(OptionTable.Keyring, security.Keyring, OpenKeyring)
            ?? Read(OptionTable.Keyring, KeyringFile, at => new Keyring(at, Keys))!;
        FirstKey = Read(OptionTable.FirstKey, security.FirstKey, ReadKey);
        MetricsToken = Read(OptionTable.MetricsToken, security.MetricsToken, ReadToken);
        _watches = [.. new[] { security.Certs, security.PublicCerts }.OfType<string>().Select((folder, at)
            => new CertificateMonitor(
                new(folder, options.Region, IsPublic: at > 0, security.ClearNodePort), TimeProvider.System, log))];
        Meter.Observe(MetricList.CertificateExpires, () => _watches
            .Select(static watch => Instruments.Of(watch.SecondsLeft, watch.Name)));
        Meter.Observe(MetricList.CertificateRefused, () => _watches
            .Select(static watch => Instruments.Of(watch.IsRefused, watch.Name)));
        Array.ForEach(_watches, static watch => watch.Start());
    }

    public Meter Meter { get; } = new("DynaCluster.Security");

    public NodeKeys Keys { get; }

    public Keyring Keyring { get; }

    public string KeyringFile { get; }

    public AccessCredentials? FirstKey { get; }

    public string? MetricsToken { get; }

    /// <summary>Until the first certificate expires; null without certificates.</summary>
    public double? CertificateSecondsLeft => _watches.Min(static watch => (double?)watch.SecondsLeft);

    /// <summary>Null: all ports speak clear text.</summary>
    public NodeCertificates? Node => _watches.FirstOrDefault()?.Certificates;

    /// <summary>TLS of a door, by the server's name that a client has asked for; null without certificates.</summary>
    public Func<string, SslServerAuthenticationOptions>? ForClients
        => Node is null ? null : name => TlsListener.Showing(PairFor(name));

    /// <summary>The same where other regions come, too: it takes any certificate or none, and their service looks who
    /// came.</summary>
    public Func<string, SslServerAuthenticationOptions>? ForRegions => Node is not { } own ? null : name =>
    {
        SslServerAuthenticationOptions options = TlsListener.Showing(PairFor(name));
        options.ClientCertificateRequired = true;
        options.CertificateChainPolicy = own.Current.Authorities.CreatePolicy(); // it fetches nothing
#pragma warning disable CA5359 // of clients, which need none
        options.RemoteCertificateValidationCallback = static (_, shown, chain, _) =>
        {
            PresentedChains.Remember(shown, chain);
            return true;
        };
#pragma warning restore CA5359
        return options;
    };

    public async ValueTask DisposeAsync()
    {
        Meter.Dispose();
        foreach (CertificateMonitor watch in _watches)
        {
            await watch.DisposeAsync();
            watch.Certificates.Dispose();
        }
    }

    private static T? Read<T>(OptionDefinition option, string? path, Func<string, T> read)
        where T : class
    {
        try
        {
            return path is null ? null : read(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException
            or MasterKeyException)
        {
            throw StartRefusedException.CannotStart($"Cannot use the file for --{option.Name}: {e.Message}");
        }
    }

    private Keyring OpenKeyring(string path)
        => Directory.Exists(Path.GetDirectoryName(path)) && !Directory.Exists(path)
            ? new Keyring(path, Keys)
            : throw new IOException($"{path} must be a file in an existing directory.");

    private static AccessCredentials ReadKey(string path)
        => CredentialsFile.Read(path).RequireCredentials() is var key && KeyEditor.IsWellFormed(key)
            ? key
            : throw new InvalidDataException(ApiErrors.KeyMalformed.Message);

    private static string ReadToken(string path) => File.ReadAllText(path).Trim() is { Length: > 0 } token
        ? token
        : throw new InvalidDataException($"{path} is empty. Write a long random token into the file.");

    private CertificatePair PairFor(string name) => _watches[name == NodeUri.ServerName ? 0 : ^1].Certificates.Current;
}
