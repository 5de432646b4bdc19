using System.Security.Cryptography;
using System.Text;
using DynaCluster.Client.Streams;

namespace DynaCluster.Cli.Triggers;

/// <summary>Keeps two handlers from sharing one trigger's checkpoints, where each would get only some of the changes.
/// The checkpoints record digests, because a URL or a command may contain a secret.</summary>
/// <param name="handler">The option that names the handler, and its value.</param>
internal sealed class HandlerClaim(
    StreamConsumerOptions trigger, (string Option, string Value) handler, RecordFilter? filter, bool takesOver)
{
    private const int DigestBytes = 8;

    private readonly string _identity =
        $"{handler.Option} {DigestOf(handler.Value)}" + (filter is null ? "" : $" --filter {DigestOf(filter.Text)}");

    private bool _isClaimed;

    /// <exception cref="CliException">The checkpoints belong to another handler or filter.</exception>
    public async Task CheckAsync(LeaseTable checkpoints, CancellationToken token)
    {
        if (await checkpoints.ClaimAsync(trigger.Table, _identity, takesOver && !_isClaimed, token) != _identity)
        {
            throw new CliException(_isClaimed
                ? $"Another handler has taken over the trigger {trigger.Application}, so this process stops."
                : $"The checkpoints of the trigger {trigger.Application} belong to another handler or filter, or, "
                    + "without --name, to one in another directory. To replace it and continue from its checkpoints, "
                    + "add --take-over. To deliver every change to both, give this one its own --name.");
        }

        _isClaimed = true;
    }

    private static string DigestOf(string text)
        => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, DigestBytes);
}
