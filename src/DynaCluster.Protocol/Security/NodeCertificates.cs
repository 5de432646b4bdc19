namespace DynaCluster.Protocol.Security;

/// <summary>
/// Holds the certificate and key that a node currently presents. Safe for one writer and any number of concurrent
/// readers.
/// </summary>
public sealed class NodeCertificates(string region, CertificatePair first) : IDisposable
{
    private volatile CertificatePair _current = first;
    private volatile CancellationTokenSource _withdrawn = new();

    public string Region => region;

    public CertificatePair Current => _current;

    /// <summary>Whether the cluster is migrating to TLS, so that other nodes may still use plaintext.</summary>
    public bool AllowsClearText { get; init; }

    /// <summary>Cancelled when a CA is no longer trusted, which closes the connections that it may have authenticated.
    /// Read this before <see cref="Current"/>.</summary>
    public CancellationToken Withdrawn => _withdrawn.Token;

    public void Replace(CertificatePair next)
    {
        CertificatePair before = _current;
        _current = next;
        if (!before.Authorities.Certificates.All(one => next.Authorities.Has(one.RawDataMemory)))
        {
            Interlocked.Exchange(ref _withdrawn, new CancellationTokenSource()).Cancel();
        }
    }

    public void Dispose() => _withdrawn.Dispose();
}
