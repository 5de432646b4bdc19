using System.CommandLine;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>Polls a cluster's status during a long operation, and prints the progress when it changes.</summary>
/// <param name="read">Reads the status from any node, given the previous status.</param>
internal sealed class ClusterWatch(
    CliContext context, ClusterStatusResponse first,
    Func<ClusterStatusResponse, CancellationToken, Task<ClusterStatusResponse>> read)
{
    private static readonly TimeSpan s_pollPause = TimeSpan.FromMilliseconds(500);

    /// <summary>Long enough for a restart of the only node that dyna can reach.</summary>
    private static readonly TimeSpan s_outageMax = TimeSpan.FromMinutes(2);

    private string _reported = "";

    public ClusterWatch(CliContext context, ClusterStatusResponse first, ClusterConnector connector, ParseResult parsed)
        : this(context, first, (known, token) => connector.RefreshAsync(parsed, known, token))
    {
    }

    /// <summary>The newest status. Its catalog revision never decreases, even if another node responds.</summary>
    public ClusterStatusResponse Status { get; private set; } = first;

    /// <summary>Prints a line unless it equals the previous one.</summary>
    public void Report(string line)
    {
        if (line != _reported)
        {
            context.WriteLine(_reported = line);
        }
    }

    /// <summary>Pauses, and updates <see cref="Status"/>.</summary>
    /// <exception cref="CliException">No node has responded for too long.</exception>
    public async Task PollAsync(CancellationToken token)
    {
        long begun = context.Time.GetTimestamp();
        string failure = "The responding node has an outdated catalog.";
        while (context.Time.GetElapsedTime(begun) < s_outageMax)
        {
            await Task.Delay(s_pollPause, context.Time, token);
            try
            {
                ClusterStatusResponse status = await read(Status, token);
                if (status.CatalogRevision >= Status.CatalogRevision)
                {
                    Status = status;
                    return;
                }
            }
            catch (Exception e) when (e is AdminException or CliException)
            {
                failure = e.Message;
                Report("Cannot read the cluster's status. Retrying.");
            }
        }

        throw new CliException(
            $"{failure}{Environment.NewLine}Nothing was cancelled. Check the progress with `dyna status`.");
    }
}
