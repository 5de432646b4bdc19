using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Keys;

/// <summary>
/// Ensures that this node can verify the cluster's access keys: fetches what its keyring is missing, and adds the first
/// access key to a cluster that has none.
/// </summary>
/// <param name="first">The first administrator's credentials; null if none were given.</param>
public sealed partial class KeyringSynchronizer(
    KeyEditor desk, AccessCredentials? first, ILogger log, Action<Exception> failed)
    : BackgroundTask(failed)
{
    private const string FirstUser = "admin";

    /// <summary>For nodes that start at the same time; then doors open without the keys.</summary>
    private const int QuickRounds = 20;

    private static readonly TimeSpan s_quickPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private AccessCredentials? _first = first;
    private string? _told;
    private int _rounds;

    /// <summary>Completes when the node has what it can get soon.</summary>
    public Task Settled => _settled.Task;

    private bool LacksKeys => desk.Identities.Users.SelectMany(static user => user.Keys)
        .Select(static key => key.SealingKey).Append(desk.Identities.SealingKey) // session tokens need the last one
        .Any(key => key != 0 && !desk.State.Keyring.Has(key));

    protected override async Task ActAsync()
    {
        Task replaced = desk.State.Catalog.Replaced;
        (string Reason, bool MayPass)? lack = await AddFirstAsync() ?? await FetchAsync();
        if (lack is { MayPass: true } && ++_rounds < QuickRounds)
        {
            await Task.Delay(s_quickPause, desk.State.Time, Stopping);
            return;
        }

        if (lack is var (reason, _) && reason != _told)
        {
            KeysUnusable(log, reason);
        }

        _told = lack?.Reason;
        _settled.TrySetResult();
        await (lack is null
            ? replaced.WaitAsync(Stopping)
            : Task.WhenAny(replaced, Task.Delay(s_pause, desk.State.Time, Stopping)));
    }

    [LoggerMessage(EventName = "KeysUnusable", Level = LogLevel.Warning,
        Message = "Some access keys cannot be used on this node: {Reason}")]
    private static partial void KeysUnusable(ILogger logger, string reason);

    private async Task<(string, bool)?> AddFirstAsync()
    {
        AddKeyChange change = new() { User = FirstUser, Policy = ManagedPolicies.Administrator, OnlyAsFirst = true };
        if (_first is not null && desk.Identities.Users.All(static user => user.Keys.Count == 0)
            && await desk.AddAsync(_first, change, null, Stopping) is ApiError error)
        {
            return ($"the key from --first-key has not been added yet. {error.Message}", error.Status >= 500);
        }

        _first = null; // whoever deletes it later means that
        return null;
    }

    private async Task<(string, bool)?> FetchAsync()
    {
        string[] failures = LacksKeys ? await desk.ExchangeKeyringsAsync(Stopping) : [];
        return !LacksKeys ? null
            : failures.Length > 0
                ? ("the node lacks the keyring that encrypted them and could not fetch it. Check the connections to "
                    + $"the other nodes ({string.Join("; ", failures)})", true)
            : ("no node has the keyring that encrypted them. Restore the keyring file, or create new access keys with "
                + "`dyna keys create --data DIR`",
                false);
    }
}
