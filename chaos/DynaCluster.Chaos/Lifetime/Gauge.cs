namespace DynaCluster.Chaos.Lifetime;

/// <summary>A cost that must stop growing under constant load.</summary>
/// <param name="Label">The short name, for each step's line.</param>
/// <param name="Noise">Growth by less than this amount does not count.</param>
internal sealed record Gauge(string Label, string Name, string Unit, double Noise)
{
    /// <summary>By then, the archive has had its full size for a week.</summary>
    public const int FirstDay = 2 * LifetimeRun.RetentionDays;

    /// <summary>Each third must contain a weekly verification.</summary>
    private const int ThirdDaysMin = 7;

    private const double GrowthMax = 1.25;
    private const double GrowthPerThirdMax = 1.05;

    public List<(double Day, double Value)> Samples { get; } = [];

    /// <summary>The averages of the three thirds of the time after <see cref="FirstDay"/>; empty if that is too short.
    /// Each leaves out its highest and its lowest quarter.</summary>
    public double[] Thirds
    {
        get
        {
            double third = Samples is [.., var last] ? (last.Day - FirstDay) / 3 : 0;
            return third < ThirdDaysMin ? [] :
            [
                .. from sample in Samples
                   where sample.Day > FirstDay
                   group sample.Value by Math.Min(2, (int)((sample.Day - FirstDay) / third)) into values
                   select values.Order().Skip(values.Count() / 4).SkipLast(values.Count() / 4).Average(),
            ];
        }
    }

    /// <summary>A single rise, such as that of a cache which fills, is no growth that continues.</summary>
    public bool KeepsGrowing => Thirds is [var first, var second, var third]
        && second > GrowthPerThirdMax * first && third > GrowthPerThirdMax * second && third > GrowthMax * first
        && third - first > Noise;

    public string Summary => $"{Name} ({Unit}): " + (Thirds is []
        ? $"growth is not judged, because that needs {FirstDay + (3 * ThirdDaysMin)} days"
        : $"{string.Join(", ", Thirds.Select(static one => $"{one:0.#}"))} in the thirds after day {FirstDay}");
}
