using DynaCluster.Model;
using DynaCluster.Placement.Plans;

namespace DynaCluster.Server.Options;

public sealed partial class OptionsBinder
{
    private const long SplitBytesMin = 1024 * 1024;

    private TimeSpan CheckInterval(bool isEphemeral) => TimeOrNever(
        OptionTable.CheckInterval, isEphemeral ? TimeSpan.Zero : Limits.CheckInterval, TimeSpan.FromSeconds(1),
        TimeSpan.FromDays(365));

    private TimeSpan TimeOrNever(OptionDefinition option, TimeSpan byDefault, TimeSpan least, TimeSpan most)
        => values.Find(option) is "0" or "0s" ? TimeSpan.Zero : Time(option, byDefault, least, most, "0 or ");

    private ElasticitySettings Elasticity()
    {
        ElasticitySettings usual = new();
        SplitMode? mode = values.Find(OptionTable.Split)?.ToLowerInvariant() switch
        {
            null or "on" => SplitMode.On,
            "size" => SplitMode.Size,
            "off" => SplitMode.Off,
            _ => null,
        };
        if (mode is null)
        {
            Fault(OptionTable.Split, "must be off, size or on");
        }

        OptionDefinition[] unused = mode switch
        {
            SplitMode.Off => [OptionTable.SplitSize, OptionTable.SplitBusy, OptionTable.SplitAfter],
            SplitMode.Size => [OptionTable.SplitBusy, OptionTable.SplitAfter],
            _ => [],
        };
        foreach (OptionDefinition option in unused.Where(one => values.Find(one) is not null))
        {
            UnquotedFault(option, "has no effect with this --split mode");
        }

        long? size = Size(OptionTable.SplitSize);
        if (size < SplitBytesMin)
        {
            Fault(OptionTable.SplitSize, "must be at least 1MiB");
        }

        return new ElasticitySettings
        {
            Split = mode ?? usual.Split,
            SplitBytes = size,
            SplitBusyPercent = (int?)Number(OptionTable.SplitBusy, 1, 99) ?? usual.SplitBusyPercent,
            SplitAfter = Time(OptionTable.SplitAfter, usual.SplitAfter, TimeSpan.FromSeconds(1), TimeSpan.FromDays(1)),
            ReplaceAfter = TimeOrNever(
                OptionTable.ReplaceAfter, usual.ReplaceAfter, TimeSpan.FromSeconds(5), TimeSpan.FromDays(30)),
        };
    }
}
