using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Metering;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Router.Providers;

/// <summary>One provider's signing keys on this node. They are fetched by the requests that need them, so that neither
/// a flood of bad tokens nor an outage of the provider has much effect (hazard I2). Thread-safe.</summary>
internal sealed partial class ProviderKeys(
    AccessRecord provider, ProviderDiscovery discovery, TimeProvider time, ILogger log)
{
    /// <summary>The tokens of one provider that may wait on a node while the node fetches the keys.</summary>
    internal const int WaitingWebTokensMax = 256;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_freshness = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_ageMax = TimeSpan.FromHours(24);

    private readonly Lock _gate = new();
    private readonly ProviderMetadata? _stored = provider.SigningKeys.Length > 0 ? new(provider.SigningKeys) : null;
    private (ProviderMetadata Metadata, long At)? _fetched;
    private (Task Fetch, long At)? _attempt;
    private int _waiting;
    private bool _hasFailed;

    /// <summary>Why a key that this node lacks may still exist; null if the keys are current.</summary>
    public ApiError? Doubt
    {
        get
        {
            lock (_gate)
            {
                return _attempt?.Fetch.IsCompleted == false ? ApiErrors.WebTokensThrottled
                    : _hasFailed ? ApiErrors.ProviderUnreachable(provider.Name)
                    : null;
            }
        }
    }

    /// <summary>Whether a later version of the provider's record has the same source of keys.</summary>
    public bool IsOf(AccessRecord other)
        => (provider.Id, provider.Authority, provider.SigningKeys) == (other.Id, other.Authority, other.SigningKeys);

    /// <param name="insufficient">An earlier result that lacks the key of a token, or null.</param>
    /// <returns>Null if there are no usable keys. Never faults.</returns>
    public async ValueTask<ProviderMetadata?> GetAsync(ProviderMetadata? insufficient = null)
    {
        if (_stored is not null)
        {
            return _stored;
        }

        // Only waiting requests are bounded, so that they cannot keep out the tokens of known keys.
        if (Refresh(insufficient) is { } fetch)
        {
            await (Interlocked.Increment(ref _waiting) <= WaitingWebTokensMax ? fetch : Task.CompletedTask);
            Interlocked.Decrement(ref _waiting);
        }

        lock (_gate)
        {
            return YoungerThan(s_ageMax);
        }
    }

    [LoggerMessage(EventName = "ProviderFetchFailed", Level = LogLevel.Warning,
        Message = "Cannot fetch the signing keys of https://{Provider}: {Reason}. Keys that were fetched earlier stay "
            + "in use for 24 hours. Check the provider, or run `dyna providers update` with --issuer-ca or --jwks")]
    private static partial void ProviderFetchFailed(ILogger log, string provider, string reason);

    private ProviderMetadata? YoungerThan(TimeSpan age)
        => _fetched is var (metadata, at) && time.GetElapsedTime(at) < age ? metadata : null;

    /// <returns>The fetch to wait for, if any. While older keys are usable, only the request that starts it waits.
    /// </returns>
    private Task? Refresh(ProviderMetadata? insufficient)
    {
        lock (_gate)
        {
            if (YoungerThan(s_freshness) is { } fresh && fresh != insufficient)
            {
                return null;
            }

            if (_attempt is var (running, at) && (!running.IsCompleted || time.GetElapsedTime(at) < s_pause))
            {
                return YoungerThan(s_ageMax) is { } usable && usable != insufficient ? null : running;
            }

            _attempt = (FetchAsync(), time.GetTimestamp());
            return _attempt.Value.Fetch;
        }
    }

    private async Task FetchAsync()
    {
        await Task.Yield(); // the caller holds the lock
        try
        {
            ProviderMetadata metadata = await discovery.FetchAsync(provider);
            lock (_gate)
            {
                (_fetched, _hasFailed) = ((metadata, time.GetTimestamp()), false);
            }
        }
        catch (IOException failure)
        {
            _hasFailed = true;
            ProviderFetchFailed(log, provider.Name, failure.Message);
        }

        RequestMeter.RecordFetch(provider.Name, !_hasFailed);
    }
}
