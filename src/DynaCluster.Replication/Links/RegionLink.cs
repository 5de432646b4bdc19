using System.Collections.Immutable;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Replication.Links;

/// <summary>
/// This node's view of another region: the channel to it, its reachability and its latest report. Thread-safe.
/// </summary>
/// <param name="own">Id of this region.</param>
/// <param name="definition">The region's catalog definition. It is shared and must not be modified.</param>
internal sealed class RegionLink(uint own, RegionDefinition definition, IRegionChannel channel)
{
    private readonly Lock _gate = new();
    private volatile LinkHealth _health = new(LinkHealth.NotContactedYet, TimeSpan.Zero, 0);
    private volatile ImmutableDictionary<ByteString, GlobalTableNews> _news =
        ImmutableDictionary<ByteString, GlobalTableNews>.Empty;

    private TaskCompletionSource _reached = NewSignal();

    public RegionDefinition Definition => definition;

    public uint Id => definition.Id;

    public IRegionChannel Channel => channel;

    /// <summary>Limits the number of shipments in flight to the region.</summary>
    public ShippingTurns Turns { get; } = new(Model.Limits.ShipmentsInFlightMax);

    public LinkHealth Health => _health;

    /// <summary>What a stretch cluster last said about itself; null while it is unreachable.</summary>
    public StretchHealth? Stretch { get => Health.IsReachable ? field : null; set; }

    /// <summary>What the region last said that it has seen of this one; null until it has responded to this process.
    /// </summary>
    public RegionRuns? Recorded { get; private set; }

    /// <summary>The region's latest report on each of its tables, by global table id.</summary>
    public ImmutableDictionary<ByteString, GlobalTableNews> News => _news;

    /// <param name="isPartial">Whether the reports on other tables still hold.</param>
    public void Hear(IEnumerable<GlobalTableNews> tables, bool isPartial)
    {
        lock (_gate)
        {
            _news = (isPartial ? _news : []).SetItems(
                tables.Select(static news => KeyValuePair.Create(news.Definition.Global.Id, news)));
        }
    }

    /// <param name="recorded">Null if the responding node has seen nothing, although another one may have.</param>
    public void NoteRecorded(RegionRuns? recorded) => Recorded = recorded ?? Recorded ?? new RegionRuns();

    /// <summary>Records that the region responded.</summary>
    /// <param name="clockOffset">The offset of the region's clock from the local clock, in milliseconds.</param>
    /// <returns>True if the region was unreachable until now.</returns>
    public bool Reach(TimeSpan roundTrip, long clockOffset)
    {
        bool wasReachable = _health.IsReachable;
        _health = new LinkHealth("", roundTrip, clockOffset);
        Volatile.Read(ref _reached).TrySetResult();
        return !wasReachable;
    }

    /// <param name="isRolledBack">The region responds, but is an older copy.</param>
    public void Lose(string problem, bool isRolledBack = false)
    {
        _health = _health with { Problem = problem, IsRolledBack = isRolledBack };
        if (Volatile.Read(ref _reached) is { Task.IsCompleted: true } completed)
        {
            // If another caller has replaced the signal meanwhile, its signal may already have waiters and must stay.
            Interlocked.CompareExchange(ref _reached, NewSignal(), completed);
        }
    }

    /// <summary>Completes when the region is reachable.</summary>
    public Task ReachedAsync(CancellationToken token)
        => Volatile.Read(ref _reached).Task.OnContext().WaitAsync(token);

    /// <summary>Requests the region's digests for a hash range of a table.</summary>
    /// <exception cref="RegionUnreachableException">The region did not respond, or rejected the request.</exception>
    public async Task<RangeDigestResponse> DigestAsync(
        ByteString table, RangeDigestRequest range, CancellationToken token)
    {
        RegionDigestResponse response = await channel.DigestAsync(
            new RegionDigestRequest { Region = own, Table = table, Range = range }, token);
        return response.Refusal.Length == 0
            ? response.Digest
            : throw new RegionUnreachableException($"{definition.Name}: {response.Refusal}");
    }

    /// <inheritdoc cref="DigestAsync"/>
    public async Task<VersionsResponse> ListAsync(ByteString table, VersionsRequest range, CancellationToken token)
    {
        RegionVersionsResponse response = await channel.ListVersionsAsync(
            new RegionVersionsRequest { Region = own, Table = table, Range = range }, token);
        return response.Refusal.Length == 0
            ? response.Versions
            : throw new RegionUnreachableException($"{definition.Name}: {response.Refusal}");
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <param name="Problem">Why the region is unreachable; empty if it responded to the last call.</param>
/// <param name="ClockOffset">The offset of the region's clock from the local clock, in milliseconds.</param>
internal sealed record LinkHealth(string Problem, TimeSpan RoundTrip, long ClockOffset)
{
    /// <summary>The problem that is reported until the first call to the region has ended.</summary>
    public const string NotContactedYet = "the region has not been contacted yet";

    /// <summary>The problem of a region that responds, and exchanges data with another copy of this one.</summary>
    public const string OwnClone = "nothing is exchanged, because another copy of this region is running";

    /// <summary>The problem of a region that responds and is intact, while this one must rejoin.</summary>
    public const string OwnRollback = "nothing is exchanged, because this region was rolled back";

    /// <summary>The problem of a region whose responses lack accepts_partial, which supported versions set.</summary>
    public const string OlderProgram = "nothing is exchanged, because the region runs a version older than "
        + $"{FeatureLevels.OldestVersion}. Upgrade it";

    public bool IsReachable => Problem.Length == 0;

    /// <summary>The last call found no intact region at the recorded endpoints.</summary>
    public bool IsVacant => Problem is not ("" or NotContactedYet or OwnRollback or OwnClone or OlderProgram);

    /// <summary>The region responds, but must rejoin before anything is exchanged with it.</summary>
    public bool IsRolledBack { get; init; }
}
