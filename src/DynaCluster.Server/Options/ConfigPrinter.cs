using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using DynaCluster.Placement.Plans;

namespace DynaCluster.Server.Options;

/// <summary>
/// Prints settings in the settings file format. Unset options whose value is derived from something else are omitted.
/// </summary>
public static class ConfigPrinter
{
    public static string Print(ServerOptions options, int? groupsOfFolder)
    {
        ArrayBufferWriter<byte> buffer = new();
        using Utf8JsonWriter writer = new(buffer, new JsonWriterOptions
        {
            Indented = true,
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, // printed to a terminal, not into a page
        });
        writer.WriteStartObject();
        if (options.IsEphemeral)
        {
            writer.WriteBoolean(OptionTable.Ephemeral.Name, true);
        }
        else
        {
            writer.WriteString(OptionTable.Data.Name, options.Data);
        }

        WriteSeeds(writer, options);
        writer.WriteString(OptionTable.Bind.Name, options.Bind.ToString());
        writer.WriteBoolean(OptionTable.Insecure.Name, options.Insecure);
        writer.WriteNumber(OptionTable.Port.Name, options.Port);
        writer.WriteNumber(OptionTable.GrpcPort.Name, options.GrpcPort ?? ServerOptions.GrpcPortDefault);
        writer.WriteNumber(OptionTable.NodePort.Name, options.NodePort ?? ServerOptions.NodePortDefault);
        writer.WriteNumber(OptionTable.AdminPort.Name, options.AdminPort ?? ServerOptions.AdminPortDefault);
        writer.WriteString(OptionTable.AdminBind.Name, options.AdminBind.ToString());
        if (options.Advertise is { } advertise)
        {
            writer.WriteString(OptionTable.Advertise.Name, advertise);
        }

        WriteForBrowsers(writer, options);
        WriteCacheAndDax(writer, options);
        WriteMembership(writer, options);
        writer.WriteString(OptionTable.Region.Name, options.Region);
        writer.WriteString(OptionTable.Account.Name, options.Account);
        writer.WriteString(OptionTable.ErrorStyle.Name, options.ErrorStyle.ToString().ToLowerInvariant());
        writer.WriteNumber(
            OptionTable.Groups.Name, options.Groups ?? groupsOfFolder ?? ServerOptions.GroupsDefault);
        WriteResources(writer, options);
        writer.WriteNumber(OptionTable.TtlSweepInterval.Name, Seconds(options.Ttl.SweepInterval));
        writer.WriteNumber(OptionTable.TtlChangeInterval.Name, Seconds(options.Ttl.ChangeInterval));
        writer.WriteNumber(OptionTable.ClockOffsetMax.Name, Seconds(options.ClockOffsetMax));
        WriteElasticity(writer, options.Elasticity);
        writer.WriteNumber(OptionTable.CheckInterval.Name, Seconds(options.CheckInterval));
        writer.WriteNumber(OptionTable.RegionBacklog.Name, options.RegionBacklogBytes);
        writer.WriteBoolean(OptionTable.RouteByRegion.Name, options.RoutesByRegion);
        writer.WriteBoolean(OptionTable.AcceptOtherRegions.Name, options.AcceptsOtherRegions);
        writer.WriteBoolean(OptionTable.StrictValidation.Name, options.HasStrictValidation);
        writer.WriteBoolean(OptionTable.HoldLevel.Name, options.HoldsLevel);
        writer.WriteString(OptionTable.LogLevel.Name, options.LogLevel.ToString().ToLowerInvariant());
        Write(writer, options.Security, options.Backups, options.Kinesis);
        writer.WriteEndObject();
        writer.Flush();
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static void WriteMembership(Utf8JsonWriter writer, ServerOptions options)
    {
        writer.WriteString(OptionTable.Zone.Name, options.Zone);
        if (options.Stretch.Count > 0)
        {
            writer.WriteString(OptionTable.Stretch.Name, string.Join(',', options.Stretch));
        }

        if (options.Site.Length > 0)
        {
            writer.WriteString(OptionTable.Site.Name, options.Site);
        }

        writer.WriteString(
            OptionTable.Roles.Name,
            string.Join(',', new[]
            {
                options.IsStorage ? "storage" : "",
                options.IsRouter ? "router" : "",
                options.IsReplicator ? "replicator" : "",
            }.Where(role => role.Length > 0)));
        if (options.Join.Count > 0)
        {
            writer.WriteString(OptionTable.Join.Name, string.Join(',', options.Join));
        }

        writer.WriteBoolean(OptionTable.Bootstrap.Name, options.Bootstrap);
        if (options.BootstrapFile is { } file)
        {
            writer.WriteString(OptionTable.BootstrapFile.Name, file);
        }

        writer.WriteBoolean(OptionTable.ProtectNewTables.Name, options.ProtectsNewTables);
        writer.WriteBoolean(OptionTable.IncrementalBackups.Name, options.HasIncrementalBackups);
        writer.WriteNumber(OptionTable.StopDelay.Name, Seconds(options.StopDelay));
        writer.WriteNumber(OptionTable.IdleTimeout.Name, Seconds(options.IdleTimeout));
    }

    private static void WriteResources(Utf8JsonWriter writer, ServerOptions options)
    {
        if (options.DiskReserveBytes is { } reserve)
        {
            writer.WriteNumber(OptionTable.DiskReserve.Name, reserve);
        }

        if (options.Throughput is { } mode)
        {
            writer.WriteString(OptionTable.Throughput.Name, mode.ToString().ToLowerInvariant());
        }

        if (options.MemoryBytes is { } memory)
        {
            writer.WriteNumber(OptionTable.Memory.Name, memory);
        }

        if (options.TransferBytesPerSecond is { } transfers)
        {
            writer.WriteNumber(OptionTable.TransferRate.Name, transfers);
        }

        writer.WriteString(OptionTable.RowCache.Name, options.CachesRows ? "on" : "off");
        writer.WriteNumber(OptionTable.SlowRequestTime.Name, Seconds(options.SlowRequestTime));
        writer.WriteString(OptionTable.Patterns.Name, options.CountsPatterns ? "on" : "off");
    }

    private static void Write(
        Utf8JsonWriter writer, SecurityOptions security, BackupOptions backups, KinesisOptions? kinesis)
    {
        (OptionDefinition, string?)[] texts =
        [
            (OptionTable.Auth, security.Auth?.ToString().ToLowerInvariant()), (OptionTable.FirstKey, security.FirstKey),
            (OptionTable.Audit, security.Audit?.ToString().ToLowerInvariant()),
            (OptionTable.Keyring, security.Keyring), (OptionTable.Certs, security.Certs),
            (OptionTable.PublicCerts, security.PublicCerts), (OptionTable.Proxies, string.Join(',', security.Proxies)),
            (OptionTable.MetricsToken, security.MetricsToken), (OptionTable.Archive, backups.Archive),
            (OptionTable.ProxyProtocolFrom, string.Join(',', security.ProxyProtocolSenders)),
            (OptionTable.MasterKey, string.Join(',', security.MasterKeys)),
            (OptionTable.KmsKeys, string.Join(',', security.KmsKeys ?? [])),
            (OptionTable.Buckets, backups.Buckets), (OptionTable.S3Endpoint, backups.S3?.Endpoint),
            (OptionTable.KinesisEndpoint, kinesis?.Endpoint),
            (OptionTable.KinesisRegion, kinesis?.Region),
            (OptionTable.KinesisBacklog, kinesis is { BacklogBytes: < long.MaxValue }
                ? $"{kinesis.BacklogBytes}" : null),
            (OptionTable.KinesisCredentials, kinesis is null ? null
                : kinesis.UsesInstanceCredentials ? BackupOptions.InstanceCredentials
                : BackupOptions.StandardCredentials),
            (OptionTable.S3Region, backups.S3?.Region),
            (OptionTable.S3Credentials, backups.S3 is not { } s3 ? null
                : s3.UsesInstanceCredentials ? BackupOptions.InstanceCredentials : BackupOptions.StandardCredentials),
        ];
        foreach ((OptionDefinition option, string? text) in texts.Where(static one => one.Item2 is { Length: > 0 }))
        {
            writer.WriteString(option.Name, text);
        }

        if (security.ProxyProtocolPort is { } port)
        {
            writer.WriteNumber(OptionTable.ProxyProtocolPort.Name, port);
        }

        writer.WriteBoolean(OptionTable.ClearNodePort.Name, security.ClearNodePort);
        writer.WriteBoolean(OptionTable.AllowPlainArchive.Name, security.AllowsPlainArchive);
        writer.WriteNumber(OptionTable.JournalInterval.Name, Seconds(backups.JournalInterval));
    }

    private static void WriteCacheAndDax(Utf8JsonWriter writer, ServerOptions options)
    {
        if (options.CacheBytes is { } cache)
        {
            writer.WriteNumber(OptionTable.Cache.Name, cache);
        }

        if (options.DaxPort is { } port)
        {
            writer.WriteNumber(OptionTable.DaxPort.Name, port);
        }

        if (options.DaxAdvertise is { } address)
        {
            writer.WriteString(OptionTable.DaxAdvertise.Name, address.ToString());
        }
    }

    private static void WriteForBrowsers(Utf8JsonWriter writer, ServerOptions options)
    {
        if (options.Origins.Count > 0)
        {
            writer.WriteString(OptionTable.Origins.Name, string.Join(',', options.Origins));
        }

        writer.WriteString(OptionTable.Console.Name, options.HasConsole ? "on" : "off");
    }

    private static void WriteElasticity(Utf8JsonWriter writer, ElasticitySettings settings)
    {
        writer.WriteString(OptionTable.Split.Name, settings.Split.ToString().ToLowerInvariant());
        if (settings.SplitBytes is { } size)
        {
            writer.WriteNumber(OptionTable.SplitSize.Name, size);
        }

        if (settings.Split == SplitMode.On)
        {
            writer.WriteNumber(OptionTable.SplitBusy.Name, settings.SplitBusyPercent);
            writer.WriteNumber(OptionTable.SplitAfter.Name, Seconds(settings.SplitAfter));
        }

        writer.WriteNumber(OptionTable.ReplaceAfter.Name, Seconds(settings.ReplaceAfter));
    }

    /// <summary>From ticks, because a double such as 0.1 converts to a decimal of 28 digits.</summary>
    private static decimal Seconds(TimeSpan duration) => (decimal)duration.Ticks / TimeSpan.TicksPerSecond;

    private static void WriteSeeds(Utf8JsonWriter writer, ServerOptions options)
    {
        if (options.Seeds.Count > 0)
        {
            writer.WriteString(OptionTable.Seed.Name, string.Join(',', options.Seeds));
        }

        if (options.SeedParameters.Count > 0)
        {
            writer.WriteString(
                OptionTable.SeedParameters.Name,
                string.Join(',', options.SeedParameters.Select(static one => $"{one.Key}={one.Value}")));
        }
    }
}
