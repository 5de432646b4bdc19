using DynaCluster.Chaos.Clusters;

namespace DynaCluster.Chaos.Nemeses;

/// <summary>A fault of one leader that lasts longer than the cluster may take to work around it. The run's bar for
/// write gaps checks that writes resume meanwhile. The status must not claim to tolerate another failure.</summary>
internal abstract class LastingFaultNemesis(string name) : Nemesis(name)
{
    /// <summary>Writes through healthy nodes must resume within this many seconds.</summary>
    public const double ResumeSeconds = 10;

    public static IReadOnlyList<LastingFaultNemesis> All { get; } = [new HungDisk(), new FailedLink(), new Isolation()];

    public override async Task<string> StrikeAsync(Strike strike, NemesisField field, CancellationToken token)
    {
        int node = await field.LeaderForAsync(strike, token);
        IReadOnlyList<uint> led = await field.LedByAsync(node, token);
        try
        {
            await BeginAsync(field, node);
            field.NoteLoss(led, Name);
            await field.HoldAsync(ResumeSeconds + 1 + strike.Hold, token);
            if (await field.ClaimsToleranceAsync(field.Others(node)[^1], token))
            {
                field.NoteWrong($"during {Name} of {field.NameOf(node)}, the cluster claims to tolerate a failure");
            }
        }
        finally
        {
            await EndAsync(field, node);
        }

        return field.NameOf(node, led);
    }

    public override string LackOf(ClusterSite site) => site.NetworkLack;

    protected abstract Task BeginAsync(NemesisField field, int node);

    protected virtual Task EndAsync(NemesisField field, int node) => NetworkOf(field).HealAsync();

    private static NetworkLab NetworkOf(NemesisField field) => field.Site.Network!; // checked by LackOf

    private static async Task CutAsync(NemesisField field, int node, IEnumerable<int> others)
    {
        foreach (int other in others)
        {
            await NetworkOf(field).BlockAsync(node, other);
            await NetworkOf(field).BlockAsync(other, node);
        }
    }

    private sealed class FailedLink() : LastingFaultNemesis("failed-link")
    {
        protected override Task BeginAsync(NemesisField field, int node)
            => CutAsync(field, node, field.Others(node).Take(1));
    }

    private sealed class Isolation() : LastingFaultNemesis("isolation")
    {
        protected override Task BeginAsync(NemesisField field, int node) => CutAsync(field, node, field.Others(node));
    }

    private sealed class HungDisk() : LastingFaultNemesis("hung-disk")
    {
        public override string LackOf(ClusterSite site) => site.ClockLack;

        protected override Task BeginAsync(NemesisField field, int node) => Set(field, node, hang: true);

        protected override Task EndAsync(NemesisField field, int node) => Set(field, node, hang: false);

        private static Task Set(NemesisField field, int node, bool hang)
        {
            field.Site.SetSyncsHanging(node, hang);
            return Task.CompletedTask;
        }
    }
}
