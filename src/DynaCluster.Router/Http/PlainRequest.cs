using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Http;

/// <summary>An HTTP/1.1 <c>POST /</c> with a Content-Length, which a listener reads and answers without Kestrel.
/// </summary>
public abstract class PlainRequest : RequestView
{
    public sealed override string Id => AssignedId;

    public sealed override bool IsForwarded => false;

    public sealed override string Method => HttpMethods.Post;

    public sealed override string RawTarget => "/";

    public sealed override string QueryString => "";

    public sealed override IQueryCollection Query => QueryCollection.Empty;

    public abstract long ContentLength { get; }

    internal string AssignedId { get; set; } = "";

    /// <param name="body">Has the length of the body.</param>
    /// <exception cref="BadHttpRequestException">The client sends too slowly, and gets the status.</exception>
    /// <exception cref="IOException">The client has disconnected, or has run out of time.</exception>
    public abstract ValueTask ReadBodyAsync(Memory<byte> body);

    /// <summary>Discards the body after a response, which most clients read only when they have sent it.</summary>
    /// <inheritdoc cref="ReadBodyAsync" path="/exception"/>
    public abstract ValueTask SkipBodyAsync();

    /// <summary>Sends the response, or ends the connection if one has already begun.</summary>
    /// <exception cref="IOException">The client receives too slowly.</exception>
    public abstract ValueTask SendAsync(PlainResponse response);

    /// <summary>Resets the connection.</summary>
    public abstract void Abort();
}

/// <param name="ContentType">Null for a response without that header.</param>
public readonly record struct PlainResponse(int Status, string? ContentType, ReadOnlyMemory<byte> Body)
{
    /// <summary>Whether the body is compressed with gzip.</summary>
    public bool IsCompressed { get; init; }
}
