using DynaCluster.Model;

namespace DynaCluster.Server.Options;

public sealed partial class OptionsBinder
{
    private ServerOptions WithStretch(ServerOptions options)
    {
        if (values.Find(OptionTable.Stretch) is not { } text)
        {
            return options;
        }

        string[] zones = text.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries);
        if (zones.Length != Limits.StretchZones || zones.Distinct().Count() != zones.Length || !zones.All(IsRegionName))
        {
            Fault(OptionTable.Stretch, "must be three different regions, e.g. us-east-1,eu-west-1,ap-south-1");
        }
        else if (zones.Contains(options.Region) || values.Find(OptionTable.Region) is null)
        {
            _faults.Add("A stretch cluster needs a name that no region has. Add one, such as --region stretch-1.");
        }
        else if (!zones.Contains(options.Zone))
        {
            _faults.Add($"The zone of a stretch node is the region in which it runs. Add --zone with one of {text}.");
        }

        // A router would serve the tables without the policies of their regions (hazard G24).
        if (options.IsRouter || !options.IsReplicator)
        {
            _faults.Add("A stretch node needs the replicator role and cannot have the router role. Remove --roles.");
        }

        return options with { Stretch = zones };
    }
}
