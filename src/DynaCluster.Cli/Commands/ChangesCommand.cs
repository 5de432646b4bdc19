using System.CommandLine;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna changes discard: frees the disk space of the changes that are kept for one consumer.</summary>
internal sealed class ChangesCommand(CliContext context)
{
    private readonly Argument<string> _table = new("TABLE")
    {
        Description = "The name of the table. It may have been deleted.",
    };

    private readonly Option<TimeSpan?> _keep = Arguments.Time(
        "--keep", "s", "Keep the records that are younger than this, such as 24h. Default: keep none.",
        TimeSpan.FromSeconds(1), TimeSpan.FromHours(StreamRetention.HoursMax));

    private readonly Option<string?> _replica = Arguments.Text(
        "--of", "REGION", "The region of the deleted replica. Default: the region that dyna is connected to.");

    public Command Create() => new("changes", "Manage the changes that the data disks keep for their consumers.")
    {
        new Command("discard", "Give up the changes that are kept for one consumer. This works on a full disk.")
        {
            Discard(
                new("journal", "Give up the changes of all tables that have not reached the archive."),
                ChangeConsumer.Journal,
                static _ => "No table can be restored to the times from the archive's last file until its next base "
                    + "copy, and running backups fail. Earlier times stay restorable."),
            Discard(
                new("kinesis", "Give up the changes of a table that wait for Kinesis.") { _table },
                ChangeConsumer.Kinesis,
                static table => $"Kinesis will never get the waiting changes of {table}."),
            Discard(
                new("stream", "Delete the records of a table's streams before their retention ends.") { _table, _keep },
                ChangeConsumer.Stream,
                static table => $"The consumers of the streams of {table} lose the records that they have not read."),
            Discard(
                new("replica", "Let a deleted replica go, although other regions lack some of its writes.")
                {
                    _table, _replica,
                },
                ChangeConsumer.Replica,
                static table => $"The writes that only the deleted replica of {table} has are lost."),
        },
    };

    private Command Discard(Command command, ChangeConsumer consumer, Func<string, string> consequence)
    {
        BackupAction action = new(context, isDestructive: true);
        command.Add(action.Yes);
        return action.Bind(command, async (parsed, session, token) =>
        {
            DiscardChangesRequest request = new()
            {
                Consumer = consumer,
                TableName = consumer == ChangeConsumer.Journal ? "" : parsed.GetRequiredValue(_table),
                Region = parsed.GetValue(_replica) ?? "",
                KeptMs = (long)(parsed.GetValue(_keep)?.TotalMilliseconds ?? 0),
            };
            if (await action.ConfirmAsync(parsed, consequence(request.TableName), token) is { } declined)
            {
                return declined;
            }

            action.Connector.AnnounceWrites();
            session.Progress.Say("Discarding the changes.");
            uint groups = await session.Admin.DiscardChangesAsync(request, token);
            return action.Print(consumer == ChangeConsumer.Replica
                ? "The deleted replica no longer waits. It stays DELETING until its region hears of this and drops the "
                    + "table. If that region is gone for good, run `dyna region remove`."
                : groups == 0
                ? "No partition group had such changes, so nothing was discarded."
                : $"Discarded changes in {groups} of the partition groups. Those that another consumer still needs "
                    + "keep their space, and new changes are kept as before.");
        });
    }
}
