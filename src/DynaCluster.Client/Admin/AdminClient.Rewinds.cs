using System.Runtime.CompilerServices;
using DynaCluster.Protocol;
using Grpc.Core;

namespace DynaCluster.Client.Admin;

// Default protection, rewinds and histories. Each method throws an AdminException if the node does not respond or
// rejects the request.
public sealed partial class AdminClient
{
    /// <summary>Sets the point-in-time recovery and the backup schedule that every new table gets.</summary>
    /// <param name="protection">Null turns that off. Existing tables do not change.</param>
    public Task SetDefaultProtectionAsync(DefaultProtection? protection, CancellationToken token)
        => ChangeJobAsync(Archive.SetDefaultProtectionAsync, protection ?? new(), s_jobDuration, token);

    /// <summary>Starts a job that undoes the writes of a time window, or returns the one that is doing so.</summary>
    public async Task<Job> BeginRewindAsync(RewindWindow window, CancellationToken token)
        => (await ChangeJobAsync(Archive.BeginRewindAsync, window, s_jobDuration, token))!; // or it is rejected

    /// <summary>Lists the keys of the items that a time window has changed, with what has happened to them since. The
    /// list is complete only if the enumeration ends without an exception.</summary>
    public async IAsyncEnumerable<RewindPage> ReadRewindAsync(
        RewindWindow window, [EnumeratorCancellation] CancellationToken token)
    {
        using AsyncServerStreamingCall<RewindPage> call = Archive.ReadRewind(window, cancellationToken: token);
        while (await ReadPageAsync(call.ResponseStream, token) is { } page)
        {
            yield return page.Refusal.Length == 0 ? page : throw new AdminException(page.Refusal);
        }
    }

    /// <summary>Like <see cref="BeginRewindAsync"/>, for the items and attributes that the request selects.</summary>
    public async Task<Job> BeginAimedRewindAsync(AimedRewind rewind, CancellationToken token)
        => (await ChangeJobAsync(Archive.BeginAimedRewindAsync, rewind, s_jobDuration, token))!; // or it is rejected

    /// <summary>Like <see cref="ReadRewindAsync"/>, for the items and attributes that the request selects, and with
    /// the differences of a sample.</summary>
    public async IAsyncEnumerable<RewindPage> ReadAimedRewindAsync(
        AimedRewind rewind, [EnumeratorCancellation] CancellationToken token)
    {
        using AsyncServerStreamingCall<RewindPage> call = Archive.ReadAimedRewind(rewind, cancellationToken: token);
        while (await ReadPageAsync(call.ResponseStream, token) is { } page)
        {
            yield return page.Refusal.Length == 0 ? page : throw new AdminException(page.Refusal);
        }
    }

    /// <summary>Returns the versions of one item from the journal.</summary>
    public async Task<HistoryResponse> ReadHistoryAsync(HistoryRequest request, CancellationToken token)
    {
        HistoryResponse response = await AskAsync(Archive.ReadHistoryAsync, request, s_archiveDuration, token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }
}
