using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>
/// TTL and encryption promise something about a table's data, so their statuses are final only when they hold in every
/// replica. A change marks the setting as unconfirmed, and the replicator confirms it from the regions' reports. Only
/// the reported status waits for that.
/// </summary>
public static class SettingConfirmations
{
    public static TtlStatus ReportedTtlStatus(this TableDefinition table)
        => (table.Ttl?.Status ?? TtlStatus.Unspecified, table.IsUnconfirmed(SharedSettings.TimeToLive)) switch
        {
            (TtlStatus.Enabled, true) => TtlStatus.Enabling,
            (TtlStatus.Disabled, true) => TtlStatus.Disabling,
            (TtlStatus local, _) => local,
        };

    public static bool IsUnconfirmed(this TableDefinition table, string setting)
        => table.UnconfirmedSettings.Contains(setting) && DestinationsOf(table).Any();

    /// <summary>Marks the settings that have changed, and encryption if the table has gained a replica.</summary>
    internal static void Follow(TableDefinition before, TableDefinition table)
    {
        bool IsOpen(string name) => table.UnconfirmedSettings.Contains(name)
            || !SharedSettings.VersionOf(before.Global, name).Equals(SharedSettings.VersionOf(table.Global, name));
        bool isShared = DestinationsOf(table).Any();
        bool ttl = isShared && table.Ttl is not null && IsOpen(SharedSettings.TimeToLive);
        bool encryption = isShared && table.Encryption is not null
            && (IsOpen(SharedSettings.Encryption) || DestinationsOf(table).Except(DestinationsOf(before)).Any());
        table.UnconfirmedSettings.Clear();
        table.UnconfirmedSettings.Add(ttl ? [SharedSettings.TimeToLive] : []);
        table.UnconfirmedSettings.Add(encryption ? [SharedSettings.Encryption] : []);
    }

    /// <summary>Ignores a confirmation if the setting or the replicas have changed since it was established.</summary>
    internal static void Confirm(TableDefinition table, MergeTableChange change)
    {
        foreach (SettingVersion confirmed in change.Confirmed)
        {
            if (change.ConfirmedFor == table.Version
                && confirmed.Equals(SharedSettings.VersionOf(table.Global, confirmed.Name)))
            {
                table.UnconfirmedSettings.Remove(confirmed.Name);
            }
        }
    }

    private static IEnumerable<(uint Region, ulong Membership)> DestinationsOf(TableDefinition table)
        => table.Global?.Others().Where(GlobalTables.IsDestination).Select(static one => (one.RegionId, one.Version))
            ?? [];
}
