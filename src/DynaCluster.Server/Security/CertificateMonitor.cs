using System.Security.Cryptography;
using DynaCluster.Consensus;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol.Security;
using DynaCluster.Server.Logging;

namespace DynaCluster.Server.Security;

/// <summary>
/// Reloads a certificate directory when the content of its files changes. It compares content because mounted secrets
/// are replaced by swapping links. Invalid files only update a metric and are logged.
/// </summary>
public sealed class CertificateMonitor : BackgroundTask
{
    /// <summary>The interval between checks of the certificate files.</summary>
    private static readonly TimeSpan s_certificateLook = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly string _folder;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private CertificateFiles _used;
    private volatile string? _refusal;

    /// <exception cref="StartRefusedException">The files cannot be used.</exception>
    public CertificateMonitor(CertificateSource source, TimeProvider time, ILogger log)
        : base(static fault => ProcessEnd.Now("The certificate monitor failed. Restart the node.", fault))
    {
        (_folder, _time, _log) = (source.Folder, time, log);
        (_used, CertificatePair pair) = Load(source, time);
        Certificates = new NodeCertificates(source.Region, pair) { AllowsClearText = source.AllowsClearText };
    }

    public NodeCertificates Certificates { get; }

    public double SecondsLeft => Math.Floor((Certificates.Current.Expires - _time.GetUtcNow()).TotalSeconds);

    public bool IsRefused => _refusal is not null;

    public string Name => _used.AuthorityPem is null ? "public" : "node";

    /// <summary>Reads and checks the files as a start does.</summary>
    /// <exception cref="StartRefusedException">They cannot be used.</exception>
    public static (CertificateFiles Files, CertificatePair Pair) Load(CertificateSource source, TimeProvider time)
    {
        try
        {
            CertificateFiles files = CertificateFiles.Read(source.Folder, hasAuthority: !source.IsPublic);
            return (files, files.Check(source.Region, time.GetUtcNow()));
        }
        catch (Exception e) when (IsOfFiles(e))
        {
            throw StartRefusedException.CannotStart(
                $"Cannot use the certificates in {source.Folder}: {e.Message.TrimEnd('.')}.{Environment.NewLine}"
                + "Copy the cluster's certificate files here again, or renew them with `dyna certs renew DIR`. Only "
                + $"for a new cluster, run `dyna certs create DIR --region {source.Region} --host HOST`.");
        }
    }

    /// <summary>Files that were refused are tried each time: they may have been too early.</summary>
    public void Look()
    {
        lock (_gate)
        {
            Reload();
        }
    }

    protected override async Task ActAsync()
    {
        await Task.Delay(s_certificateLook, _time, Stopping);
        Look();
    }

    private void Reload()
    {
        try
        {
            CertificateFiles files = CertificateFiles.Read(_folder, hasAuthority: _used.AuthorityPem is not null);
            if (files != _used)
            {
                Certificates.Replace(files.Check(Certificates.Region, _time.GetUtcNow()));
                _used = files;
                _log.CertificateLoaded(_folder, Certificates.Current.Expires);
            }

            _refusal = null;
        }
        catch (Exception e) when (IsOfFiles(e))
        {
            if (_refusal != e.Message)
            {
                _log.CertificateRefused(_folder, e.Message);
            }

            _refusal = e.Message;
        }
    }

    private static bool IsOfFiles(Exception e)
        => e is IOException or UnauthorizedAccessException or CryptographicException or NotSupportedException;
}

/// <param name="IsPublic">The certificate is from a public CA: there is no ca.crt, and it names no region.</param>
/// <param name="AllowsClearText">Other nodes may still use plaintext.</param>
public sealed record CertificateSource(string Folder, string Region, bool IsPublic, bool AllowsClearText);
