using System.Net;
using DynaCluster.Node.Expiry;
using DynaCluster.Router.Requests;

namespace DynaCluster.Server.Options;

public sealed partial class OptionsBinder
{
    /// <summary>The value of DYNA_DATA that the image sets, which is therefore not the user's choice.</summary>
    private const string ImageData = "/data";

    /// <summary>A server with one of these settings was meant to be more than a test database.</summary>
    private static IEnumerable<OptionDefinition> ProductionSettings =>
    [
        .. OptionTable.Security.Options.Except([OptionTable.Origins]), .. OptionTable.Encryption.Options,
        .. OptionTable.Cluster.Options, OptionTable.Advertise, OptionTable.NodePort, OptionTable.AdminBind,
        OptionTable.DaxAdvertise, OptionTable.RouteByRegion, OptionTable.RegionBacklog, OptionTable.Archive,
        OptionTable.AcceptOtherRegions,
    ];

    /// <summary>Null unless the command line selects local mode.</summary>
    public LocalFlags? Local { get; init; }

    private ServerOptions WithLocalMode(ServerOptions options, string workingFolder)
    {
        if (Local is not { } flags)
        {
            return options;
        }

        RejectProductionSettings(options);
        bool inMemory = options.IsEphemeral || flags[LocalFlags.InMemory] is not null;
        if (flags[LocalFlags.DbPath] is not null ? inMemory || IsOnCommandLine(OptionTable.Data)
            : !options.IsEphemeral && inMemory && IsOnCommandLine(OptionTable.Data))
        {
            _faults.Add($"Use only one of {LocalFlags.DbPath}, {LocalFlags.InMemory}, --data and --ephemeral.");
        }

        bool hasData = flags[LocalFlags.DbPath] is null && HasOwnData(flags.IsInImage);
        string? dbPath = inMemory || hasData ? null : Path.GetFullPath(flags[LocalFlags.DbPath] ?? ".", workingFolder);
        return options with
        {
            Local = new LocalOptions(dbPath, flags[LocalFlags.SharedDb] is not null, [.. flags.WithoutEffect])
            {
                HasIPv6Loopback = options.Port != 0
                    && (values.Find(OptionTable.Bind) is not { } bind
                        || bind.Equals("localhost", StringComparison.OrdinalIgnoreCase)),
            },
            IsEphemeral = inMemory,
            Data = inMemory ? "" : dbPath is null ? options.Data : Path.Combine(dbPath, LocalOptions.DataName),
            Bind = flags.IsInImage && values.Find(OptionTable.Bind) is null ? IPAddress.Any : options.Bind,
            Origins = [.. options.Origins, .. CorsOrigins(flags[LocalFlags.Cors])],
            GrpcPort = options.GrpcPort ?? 0,
            NodePort = 0,
            AdminPort = options.AdminPort ?? (flags.IsInImage ? null : 0), // the image's health check asks there
            Groups = options.Groups ?? (inMemory ? 1 : null),
            DiskReserveBytes = options.DiskReserveBytes ?? 0,
        };
    }

    private bool HasOwnData(bool isInImage) => values.Find(OptionTable.Data) is { } data
        && (!isInImage || data != ImageData || IsOnCommandLine(OptionTable.Data));

    private TtlTiming TtlDefaults(bool isEphemeral) => isEphemeral || Local is not null ? s_ephemeralTtl : new();

    private bool IsOnCommandLine(OptionDefinition option) => values.SourceOf(option).StartsWith('-');

    private void RejectProductionSettings(ServerOptions options)
    {
        foreach (OptionDefinition option in ProductionSettings.Where(one => values.Find(one) is not null)
            .Concat(IPAddress.IsLoopback(options.Bind) ? [] : [OptionTable.Bind]))
        {
            _faults.Add("DynamoDB Local's flags select local mode, which is a single server without authentication, "
                + $"and does not allow the setting {option.Name} (from {values.SourceOf(option)}). Remove that "
                + "setting, or remove those flags and use the server's own options, such as --port.");
        }
    }

    /// <summary>DynamoDB Local also accepts domains without a scheme.</summary>
    private string[] CorsOrigins(string? list)
    {
        string?[] origins =
        [
            .. (list ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .SelectMany(static one => one == PageOrigins.Any ? [one]
                    : one.Contains("://", StringComparison.Ordinal) ? [PageOrigins.Normalize(one)]
                    : (string?[])[PageOrigins.Normalize("http://" + one), PageOrigins.Normalize("https://" + one)]),
        ];
        if (origins.Contains(null))
        {
            _faults.Add($"{LocalFlags.Cors} must be *, or a comma-separated list of origins such as "
                + $"https://app.example.com (it is '{list}').");
        }

        return [.. origins.OfType<string>()];
    }
}
