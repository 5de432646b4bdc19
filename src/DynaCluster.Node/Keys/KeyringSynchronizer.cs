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
    KeyEditor editor, AccessCredentials? first, ILogger log, Action<Exception> failed)
    : BackgroundTask(failed)
{
    private const string FirstUser = "admin";

    /// <summary>
    /// The number of quick attempts, which cover nodes that start at the same time. After them, the listeners open even
    /// if keys are missing.
    /// </summary>
    private const int QuickAttemptsMax = 20;

    private static readonly TimeSpan s_quickPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private AccessCredentials? _first = first;
    private string? _loggedReason;
    private int _attempts;

    /// <summary>Completes when the node has all keys, or when quick retries will not get the missing ones.</summary>
    public Task Settled => _settled.Task;

    private bool LacksKeys => editor.Identities.Users.SelectMany(static user => user.Keys)
        .Select(static key => key.SealingKey).Append(editor.Identities.SealingKey) // session tokens need the last one
        .Any(key => key != 0 && !editor.State.Keyring.Has(key));

    protected override async Task ActAsync()
    {
        Task replaced = editor.State.Catalog.Replaced;
        (string Reason, bool IsTransient)? problem = await AddFirstAsync() ?? await FetchAsync();
        if (problem is { IsTransient: true } && ++_attempts < QuickAttemptsMax)
        {
            await Task.Delay(s_quickPause, editor.State.Time, Stopping);
            return;
        }

        if (problem is var (reason, _) && reason != _loggedReason)
        {
            KeysUnusable(log, reason);
        }

        _loggedReason = problem?.Reason;
        _settled.TrySetResult();
        await (problem is null
            ? replaced.WaitAsync(Stopping)
            : Task.WhenAny(replaced, Task.Delay(s_pause, editor.State.Time, Stopping).OnContext()));
    }

    [LoggerMessage(EventName = "KeysUnusable", Level = LogLevel.Warning,
        Message = "Some access keys cannot be used on this node: {Reason}")]
    private static partial void KeysUnusable(ILogger logger, string reason);

    private async Task<(string, bool)?> AddFirstAsync()
    {
        AddKeyChange change = new() { User = FirstUser, Policy = ManagedPolicies.Administrator, OnlyAsFirst = true };
        if (_first is not null && editor.Identities.Users.All(static user => user.Keys.Count == 0)
            && await editor.AddAsync(_first, change, null, Stopping) is ApiError error)
        {
            return ($"the key from --first-key has not been added yet. {error.Message}", error.Status >= 500);
        }

        _first = null; // if an operator deletes the key later, it must not come back
        return null;
    }

    private async Task<(string, bool)?> FetchAsync()
    {
        string[] failures = LacksKeys ? await editor.ExchangeKeyringsAsync(Stopping) : [];
        return !LacksKeys ? null
            : failures.Length > 0
                ? ("the node lacks the keyring that encrypted them and could not fetch it. Check the connections to "
                    + $"the other nodes ({string.Join("; ", failures)})", true)
            : ("no node has the keyring that encrypted them. Restore the keyring file, or create new access keys with "
                + "`dyna keys create --data DIR`",
                false);
    }
}
