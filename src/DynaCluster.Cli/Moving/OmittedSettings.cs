using DynaCluster.Cli.Views;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Cli.Moving;

/// <summary>Lists the settings of a lost cluster that a restore does not bring back, with the commands that do.
/// </summary>
/// <param name="own">The new cluster.</param>
internal sealed class OmittedSettings(ClusterStatusResponse own)
{
    private const string Survivor = "If that region has survived, first read \"If another region has survived\" in the "
        + "manual's page on backups.";

    public IEnumerable<LeftOut> Of(LostClusterSettings? settings)
    {
        if (settings is null)
        {
            yield break;
        }

        if (settings.MissingIdentities.Count > 0)
        {
            string reason = $"These identities were not restored: {string.Join(", ", settings.MissingIdentities)}. "
                + "Create them again, or import the file of an earlier `dyna users export`.";
            yield return new(LeftOutKind.Setting, null, reason, "dyna users import FILE");
        }

        if (settings.UnmovedIdentities.Count > 0)
        {
            yield return new(LeftOutKind.Setting, null, "The policies of these imported identities depend on the lost "
                + $"cluster's region or account: {string.Join(", ", settings.UnmovedIdentities)}. Store them again for "
                + $"{own.Region} and {own.Account}.");
        }

        if (settings.LacksAuthentication)
        {
            const string Reason = "The lost cluster required credentials, and this one does not.";
            yield return new(LeftOutKind.Setting, null, Reason, "dyna auth require");
        }

        if (settings.Replicas == ZoneRule.Five && own.Replicas != ZoneRule.Five)
        {
            const string Reason = "The lost cluster had five replicas, and this one does not.";
            yield return new(LeftOutKind.Inactive, null, Reason, "dyna cluster replicas 5");
        }

        foreach (RegionDefinition region in settings.Regions.Where(one => one.Name != own.Region))
        {
            string endpoints = JoinView.Quote(string.Join(',', region.Endpoints));
            yield return new(
                LeftOutKind.Inactive, null, $"The connection to the region {region.Name} is not restored. {Survivor}",
                $"dyna region add {JoinView.Quote(region.Name)} --endpoints {endpoints}");
        }
    }

    public IEnumerable<LeftOut> Of(LostTable lost)
    {
        (TableDefinition table, string name) = (lost.Table, lost.Table.Name);
        Ownership? ownership = table.Global?.Ownership;
        string[] regions = [.. (table.Global?.Replicas ?? [])
            .Where(one => one.Status <= TableReplicaStatus.Active && one.RegionId != table.Global?.OwnRegion)
            .Where(one => one.RegionId != ownership?.Stretch)
            .Select(static replica => replica.Region).Except([own.Region])];
        if (ownership is not null)
        {
            yield return new(
                LeftOutKind.Inactive, name,
                $"{name}: it was strongly consistent, and is restored as an ordinary table. If its stretch cluster "
                    + "still runs, delete this table and follow docs/runbooks/strong-tables.md. Otherwise convert it.",
                Aws("update-table", name, ConversionOf(regions, ownership.Witness)));
        }

        foreach (string region in ownership is null ? regions : [])
        {
            yield return new(
                LeftOutKind.Inactive, name, $"{name}: its replica in {region} is not restored.",
                Aws("update-table", name, "--replica-updates", $"Create={{RegionName={region}}}"));
        }

        foreach (KinesisDestination kinesis in table.Kinesis.Where(static one => one.Status < KinesisStatus.Disabling))
        {
            string[] precision = kinesis.Precision is { Length: > 0 } unit
                ? ["--enable-kinesis-streaming-configuration", $"ApproximateCreationDateTimePrecision={unit}"]
                : [];
            yield return new(
                LeftOutKind.Inactive, name, $"{name}: its Kinesis destination is not enabled.",
                Aws("enable-kinesis-streaming-destination", name, ["--stream-arn", kinesis.StreamArn, .. precision]));
        }

        if (lost.MissingPrincipals.Count > 0)
        {
            yield return new(LeftOutKind.Setting, name, $"{name}: its resource policy names "
                + $"{string.Join(", ", lost.MissingPrincipals)}, which this cluster does not have. Run `dyna users "
                + "import`, or store the policy again after creating them.");
        }

        if (lost.HasStreamPolicy)
        {
            string stream = $"StreamEnabled=true,StreamViewType={RestoredSettings.WordOf(table.Stream.View)}";
            string reason = $"{name}: its stream is off, because it had a resource policy, which is not restored. "
                + "Enable the stream, and store the policy and any tags again.";
            yield return new(
                LeftOutKind.Inactive, name, reason, Aws("update-table", name, "--stream-specification", stream));
        }
    }

    private static string[] ConversionOf(string[] regions, string witness) =>
    [
        "--multi-region-consistency", "STRONG",
        "--replica-updates", .. regions.Select(static region => $"Create={{RegionName={region}}}"),
        .. witness.Length > 0 ? ["--global-table-witness-updates", $"Create={{RegionName={witness}}}"] : (string[])[],
    ];

    private string Aws(string operation, string table, params string[] options)
        => $"aws dynamodb {operation} --table-name {string.Join(' ', options.Prepend(table).Select(JoinView.Quote))} "
            + AwsTarget.Of(own).Options;
}
