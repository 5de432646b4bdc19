using DynaCluster.Protocol;

namespace DynaCluster.Cli.Moving;

/// <summary>Finds the backup, job or lost cluster that a user names.</summary>
internal static class BackupNames
{
    /// <returns>Null unless the text is an id or an ARN that ends in one.</returns>
    public static JobId? IdOf(string text) => JobId.Parse(
        JobKind.Backup, text.StartsWith("arn:", StringComparison.Ordinal) ? text[(text.LastIndexOf('/') + 1)..] : text);

    /// <summary>A name refers to a failed backup only if no other backup has that name.</summary>
    /// <param name="text">An ARN, an id or a name.</param>
    /// <param name="listing">The command that lists the backups.</param>
    /// <exception cref="CliException">There is no such backup, or there are several.</exception>
    public static Job Find(IReadOnlyCollection<Job> backups, string text, string listing)
    {
        if (IdOf(text) is { } id && backups.FirstOrDefault(job => job.Id.Equals(id)) is { } identified)
        {
            return identified;
        }

        Job[] named = [.. backups.Where(job => job.Backup.Name == text)];
        Job[] usable = [.. named.Where(static job => job.IsActive || job.Phase == JobPhase.Completed)];
        return (usable.Length > 0 ? usable : [.. named.TakeLast(1)]) switch
        {
            [var one] => one,
            [] => throw new CliException($"There is no backup {text}. `{listing}` shows the backups."),
            var several => throw new CliException(
                $"{several.Length} backups are named {text}. Specify an id, such as {several[^1].Id.Name} for the "
                + $"newest. `{listing}` shows all ids."),
        };
    }

    /// <param name="text">CLUSTER/TIMELINE, or CLUSTER if that cluster has only one timeline.</param>
    /// <exception cref="CliException">There is no such cluster, or it has several timelines.</exception>
    public static LostCluster FindCluster(IEnumerable<LostCluster> clusters, string text)
        => clusters.Where(one => one.Timeline == text || one.Timeline.Split('/')[0] == text).ToArray() switch
        {
            [var one] => one,
            [] => throw new CliException(
                $"The archive has no other cluster {text}. `dyna backup list --lost` shows the clusters."),
            var several => throw new CliException(
                $"Cluster {text} has several timelines. Specify one of: "
                + $"{string.Join(", ", several.Select(static one => one.Timeline))}."),
        };
}
