using System.Globalization;
using System.Net;
using DynaCluster.Model;
using DynaCluster.Model.Quantities;
using DynaCluster.Node.Expiry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Router.Requests;

namespace DynaCluster.Server.Options;

/// <summary>Converts text values to validated settings. It reports all errors together, each with its source.</summary>
public sealed partial class OptionsBinder(OptionValues values)
{
    /// <summary>The range that the server's TTL options accept.</summary>
    private static readonly TimeSpan s_ttlSweepIntervalMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_ttlIntervalMax = TimeSpan.FromDays(1);

    /// <summary>The range that the option for the clock offset accepts.</summary>
    private static readonly TimeSpan s_clockOffsetLeast = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan s_clockOffsetMost = TimeSpan.FromDays(1);

    private const string RouterRole = "router";
    private const string StorageRole = "storage";
    private const string ReplicatorRole = "replicator";

    /// <summary>A test does not wait for an item to expire, nor to change its mind.</summary>
    private static readonly TtlTiming s_ephemeralTtl = new()
    {
        SweepInterval = TimeSpan.FromMilliseconds(250),
        ChangeInterval = TimeSpan.Zero,
    };

    private readonly List<string> _faults = [.. values.Faults];

    /// <param name="workingFolder">What relative paths are relative to: where the command was typed.</param>
    public ServerOptions Bind(string workingFolder)
    {
        string[] roles = Roles();
        bool ephemeral = Flag(OptionTable.Ephemeral);
        if (ephemeral && values.SourceOf(OptionTable.Data) == "--" + OptionTable.Data.Name)
        {
            _faults.Add("An ephemeral server uses a temporary data directory. Remove --data or --ephemeral.");
        }

        ServerOptions options = new()
        {
            IsStorage = roles.Contains(StorageRole),
            IsRouter = roles.Contains(RouterRole),
            IsReplicator = roles.Contains(ReplicatorRole),
            Data = ephemeral ? "" : Path.GetFullPath(NotEmpty(OptionTable.Data, "data"), workingFolder),
            IsEphemeral = ephemeral,
            IsChild = ephemeral,
            Bind = Address(OptionTable.Bind),
            Insecure = Flag(OptionTable.Insecure),
            Security = Security(workingFolder),
            Port = OptionalPort(OptionTable.Port) ?? (ephemeral ? 0 : PortDefault),
            AdminPort = OptionalPort(OptionTable.AdminPort) ?? (ephemeral ? 0 : null),
            AdminBind = Address(OptionTable.AdminBind),
            Origins = Origins(),
            NodePort = OptionalPort(OptionTable.NodePort) ?? (ephemeral ? 0 : null),
            GrpcPort = OptionalPort(OptionTable.GrpcPort) ?? (ephemeral ? 0 : null),
            Advertise = values.Find(OptionTable.Advertise),
            Zone = Place(OptionTable.Zone) ?? "zone-1",
            HasZone = values.Find(OptionTable.Zone) is not null,
            Site = Place(OptionTable.Site) ?? "",
            Join = Join(),
            Bootstrap = Flag(OptionTable.Bootstrap),
            Region = Name(OptionTable.Region, "us-east-1"),
            Account = Account(),
            RoutesByRegion = RoutesByRegion(roles),
            AcceptsOtherRegions = Flag(OptionTable.AcceptOtherRegions),
            ErrorStyle = Style(),
            Throughput = Throughput(),
            HasStrictValidation = Flag(OptionTable.StrictValidation),
            HasConsole = IsOn(OptionTable.Console),
            CountsPatterns = IsOn(OptionTable.Patterns),
            Groups = (int?)Number(OptionTable.Groups, 1, Limits.DataGroupsMax) ?? (ephemeral ? 1 : null),
            DiskReserveBytes = Size(OptionTable.DiskReserve) ?? (ephemeral ? 0 : null),
            Ttl = Ttl(TtlDefaults(ephemeral)),
            ClockOffsetMax = Time(
                OptionTable.ClockOffsetMax, Limits.ClockOffsetMax, s_clockOffsetLeast, s_clockOffsetMost),
            RegionBacklogBytes = Size(OptionTable.RegionBacklog) ?? Limits.RegionBacklogBytesMax,
            Elasticity = Elasticity(),
            CheckInterval = CheckInterval(ephemeral),
            HoldsLevel = Flag(OptionTable.HoldLevel),
            LogLevel = Level(),
        };
        options = WithDistinctPorts(WithSeeds(WithDax(WithLocalMode(options, workingFolder)), workingFolder));
        if (options.Advertise is { } host && Uri.CheckHostName(host) == UriHostNameType.Unknown)
        {
            Fault(OptionTable.Advertise, "must be a host name or an IP address");
        }

        options = WithStretch(WithKinesis(WithResources(WithBackups(options, workingFolder))));
        options = WithLifeCycle(options, workingFolder);
        CheckDoors(options);
        if (!options.IsStorage && options.Join.Count == 0)
        {
            _faults.Add("A node without the storage role cannot create a cluster. Specify other nodes with --join.");
        }

        RefuseFaults();
        return options;
    }

    private static bool IsRegionName(string text) => text.Length is >= 1 and <= 64
        && text.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');

    private void RefuseFaults()
    {
        if (_faults.Count > 0)
        {
            throw StartRefusedException.WrongOptions(string.Join(Environment.NewLine, _faults));
        }
    }

    private string NotEmpty(OptionDefinition option, string byDefault)
    {
        string text = values.Find(option) ?? byDefault;
        if (string.IsNullOrWhiteSpace(text) || text.Contains('\0', StringComparison.Ordinal))
        {
            Fault(option, "must not be empty");
            return byDefault;
        }

        return text;
    }

    private IPAddress Address(OptionDefinition option)
    {
        string text = values.Find(option) ?? "127.0.0.1";
        if (text.Equals("localhost", StringComparison.OrdinalIgnoreCase))
        {
            return IPAddress.Loopback;
        }
        // A port in its place would be an address, too: 8000 is 0.0.31.64.
        if ((text == "0" || text.AsSpan().ContainsAny('.', ':')) && IPAddress.TryParse(text, out IPAddress? address))
        {
            return address;
        }

        Fault(option, "must be an IP address, e.g. 127.0.0.1, ::1 or 0.0.0.0");
        return IPAddress.Loopback;
    }

    private bool Flag(OptionDefinition option)
    {
        switch (values.Find(option)?.ToLowerInvariant())
        {
            case null or "false" or "0" or "no" or "off":
                return false;
            case "true" or "1" or "yes" or "on":
                return true;
            default:
                Fault(option, "must be true or false");
                return false;
        }
    }

    private string Name(OptionDefinition option, string byDefault)
    {
        string text = (values.Find(option) ?? byDefault).ToLowerInvariant();
        if (!IsRegionName(text))
        {
            Fault(option, "must be 1 to 64 letters, digits and hyphens, e.g. us-east-1");
        }

        return text;
    }

    private string? Place(OptionDefinition option)
    {
        string? text = values.Find(option);
        if (text is { Length: 0 or > Limits.ZoneNameLengthMax }
            || text?.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.') == false)
        {
            Fault(option, $"must be 1 to {Limits.ZoneNameLengthMax} letters, digits, dots and hyphens");
        }

        return text;
    }

    private string[] Roles()
    {
        string router = values.Find(OptionTable.Stretch) is null ? RouterRole : "";
        string[] roles = (values.Find(OptionTable.Roles) ?? $"{StorageRole},{router},{ReplicatorRole}")
            .ToLowerInvariant().Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (roles.Length == 0 || !roles.All(static role => role is StorageRole or RouterRole or ReplicatorRole))
        {
            Fault(
                OptionTable.Roles,
                $"must be one or more of {StorageRole}, {RouterRole} and {ReplicatorRole}, separated by commas");
        }

        return roles;
    }

    private bool RoutesByRegion(string[] roles)
    {
        bool routes = Flag(OptionTable.RouteByRegion);
        if (routes && Flag(OptionTable.AcceptOtherRegions))
        {
            _faults.Add("--route-by-region forwards what --accept-other-regions would apply here. Remove one of them.");
        }

        if (routes && !roles.Contains(RouterRole))
        {
            _faults.Add("--route-by-region needs the router role. Add router to --roles, or remove --route-by-region.");
        }

        return routes;
    }

    private string[] Join()
    {
        string[] nodes = (values.Find(OptionTable.Join) ?? "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (!nodes.All(static node => NodeAddresses.TryParse(node, out _, out _)))
        {
            Fault(OptionTable.Join, "must be a comma-separated list of HOST:NODEPORT, e.g. 10.0.0.1:8002");
        }

        return nodes;
    }

    private string[] Origins()
    {
        string?[] origins = [.. (values.Find(OptionTable.Origins) ?? "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(PageOrigins.Normalize)];
        if (origins.Contains(null))
        {
            Fault(OptionTable.Origins, "must be a comma-separated list of SCHEME://HOST[:PORT], e.g. "
                + "https://app.example.com, or file://");
        }

        return [.. origins.OfType<string>()];
    }

    private bool IsOn(OptionDefinition option)
    {
        string? text = values.Find(option)?.ToLowerInvariant();
        if (text is not (null or "on" or "off"))
        {
            Fault(option, "must be on or off");
        }

        return text != "off";
    }

    private Protocol.ThroughputMode? Throughput()
    {
        string? text = values.Find(OptionTable.Throughput)?.ToLowerInvariant();
        Protocol.ThroughputMode? mode = CapacityTags.ParseMode(text);
        if (text is not null && mode is null)
        {
            Fault(OptionTable.Throughput, "must be off, on or strict");
        }

        return mode;
    }

    private ErrorStyle Style()
    {
        switch (values.Find(OptionTable.ErrorStyle)?.ToLowerInvariant())
        {
            case null or "current":
                return ErrorStyle.Current;
            case "earlier":
                return ErrorStyle.Earlier;
            default:
                Fault(OptionTable.ErrorStyle, "must be current or earlier");
                return ErrorStyle.Current;
        }
    }

    private LogLevel Level()
    {
        switch (values.Find(OptionTable.LogLevel)?.ToLowerInvariant())
        {
            case "debug":
                return LogLevel.Debug;
            case null or "information" or "info":
                return LogLevel.Information;
            case "warning" or "warn":
                return LogLevel.Warning;
            case "error":
                return LogLevel.Error;
            default:
                Fault(OptionTable.LogLevel, "must be debug, information, warning or error");
                return LogLevel.Information;
        }
    }

    private string Account()
    {
        string text = values.Find(OptionTable.Account) ?? "000000000000";
        string digits = text is [_, _, _, _, '-', _, _, _, _, '-', ..]
            ? text.Replace("-", "", StringComparison.Ordinal) // as AWS shows it
            : text;
        if (digits.Length != 12 || !digits.All(char.IsAsciiDigit))
        {
            Fault(OptionTable.Account, "must be 12 digits, e.g. 000000000000");
        }

        return digits;
    }

    /// <summary>Also as spreadsheets and scripts write whole numbers: 8000.0, 8e3.</summary>
    private long? Number(OptionDefinition option, long lowest, long highest)
    {
        if (values.Find(option) is not { } text)
        {
            return null;
        }

        if (decimal.TryParse(
                text, NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture,
                out decimal number)
            && number >= lowest && number <= highest && number == decimal.Truncate(number))
        {
            return (long)number;
        }

        Fault(option, $"must be a whole number from {lowest} to {highest}");
        return null;
    }

    private long? Size(OptionDefinition option)
    {
        if (values.Find(option) is not { } text)
        {
            return null;
        }

        if (ByteSize.TryParse(text, out long bytes))
        {
            return bytes;
        }

        Fault(option, $"must be a size, e.g. {ByteSize.Examples}");
        return null;
    }

    private TtlTiming Ttl(TtlTiming byDefault)
    {
        return new TtlTiming
        {
            SweepInterval = Time(
                OptionTable.TtlSweepInterval, byDefault.SweepInterval, s_ttlSweepIntervalMin,
                s_ttlIntervalMax),
            ChangeInterval = Time(
                OptionTable.TtlChangeInterval, byDefault.ChangeInterval, TimeSpan.Zero, s_ttlIntervalMax),
        };
    }

    /// <param name="alternative">Names another valid value in the error.</param>
    private TimeSpan Time(
        OptionDefinition option, TimeSpan byDefault, TimeSpan least, TimeSpan most, string alternative = "")
    {
        if (values.Find(option) is not { } text)
        {
            return byDefault;
        }

        if (!Duration.TryParse(text, out TimeSpan duration))
        {
            Fault(option, $"must be a duration, e.g. {Duration.Examples}");
        }
        else if (duration < least || duration > most)
        {
            Fault(option, string.Create(
                CultureInfo.InvariantCulture,
                $"must be {alternative}from {least.TotalSeconds}s to {most.TotalSeconds}s"));
        }

        return duration;
    }

    private void Fault(OptionDefinition option, string must)
        => _faults.Add(
            $"The setting {option.Name} {must} (it is '{values.Find(option)}', from {values.SourceOf(option)}).");
}
