using System.Net;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Requests;

/// <summary>
/// The head of a request and the facts of its connection, as signatures, policies and the audit log see them, however
/// the request was read. It and the memory that it returns are valid until the request ends.
/// </summary>
public abstract class RequestView
{
    /// <summary>The id in the response and in the audit log.</summary>
    public abstract string Id { get; }

    /// <summary>The client's address; behind a trusted proxy, the one that the proxy names. Null if it is unknown.
    /// </summary>
    public abstract IPAddress? Source { get; }

    public abstract IPAddress? LocalAddress { get; }

    /// <summary>Whether the client has used TLS, to this node, a trusted proxy or a forwarding region.</summary>
    public abstract bool IsSecure { get; }

    public abstract bool IsFromTrustedProxy { get; }

    /// <summary>Whether the request came to the PROXY protocol port. Its source is then never this machine.</summary>
    public abstract bool IsRelayed { get; }

    /// <summary>Whether another region has forwarded the request.</summary>
    public abstract bool IsForwarded { get; }

    /// <summary>Cancelled when the client has closed its connection.</summary>
    public virtual CancellationToken Left => CancellationToken.None;

    public abstract string Method { get; }

    /// <summary>The path and the query, as they were sent.</summary>
    public abstract string RawTarget { get; }

    /// <summary>Empty, or with its question mark.</summary>
    public abstract string QueryString { get; }

    public abstract IQueryCollection Query { get; }

    /// <summary>The Host header, with an international name decoded; empty if there is none.</summary>
    public abstract string Host { get; }

    /// <returns>Null if there is no such header. Repeated headers are joined with commas.</returns>
    public abstract ReadOnlyMemory<char>? Find(string header);

    /// <summary>Like <see cref="Find"/>, but repeated headers are trimmed before they are joined.</summary>
    public virtual ReadOnlySpan<char> FindSigned(string header) => this[header];

    /// <summary>A header's value; empty if there is none.</summary>
    public ReadOnlySpan<char> this[string header] => Find(header).GetValueOrDefault().Span;

    public string? FindText(string header) => Find(header)?.ToString();
}
