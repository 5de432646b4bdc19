using System.Globalization;

namespace DynaCluster.Protocol.Channels;

/// <summary>Names the calling process in each call between nodes, unless the call has the header already.</summary>
public sealed class RunHeader(ulong run, HttpMessageHandler transport) : DelegatingHandler(transport)
{
    /// <summary>Its value is a decimal number. It is 0 until the node has joined.</summary>
    public const string Name = "dyna-run";

    private readonly string _value = run.ToString(CultureInfo.InvariantCulture);

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (!request.Headers.Contains(Name))
        {
            request.Headers.TryAddWithoutValidation(Name, _value);
        }

        return base.SendAsync(request, cancellationToken);
    }
}
