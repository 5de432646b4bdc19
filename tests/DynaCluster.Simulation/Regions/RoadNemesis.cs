namespace DynaCluster.Simulation.Regions;

/// <summary>Closes the ways between regions, in one direction or in both, and makes them lose and double, until told to
/// end.</summary>
public sealed class RoadNemesis(SimulatedRegions regions, TimeSpan outageMin = default)
{
    private const int CalmMillisecondsMax = 3_000;
    private const int ClosedMillisecondsMax = 8_000;

    private bool _ending;

    /// <summary>Ends the nemesis; afterwards all ways are open and nothing is lost.</summary>
    public void End() => _ending = true;

    public async Task RunAsync()
    {
        while (!_ending)
        {
            await PauseAsync(CalmMillisecondsMax);
            int from = regions.World.Random.Next(regions.Clusters.Count);
            int to = (from + 1 + regions.World.Random.Next(regions.Clusters.Count - 1)) % regions.Clusters.Count;
            switch (regions.World.Random.Next(4))
            {
                case 0:
                    regions.World.Trace.Add($"nothing gets from region {from} to region {to}");
                    regions.Roads.Close(from, to);
                    break;
                case 1:
                    regions.World.Trace.Add($"region {from} is alone");
                    foreach (int other in Enumerable.Range(0, regions.Clusters.Count).Where(other => other != from))
                    {
                        regions.Roads.Close(from, other);
                        regions.Roads.Close(other, from);
                    }

                    break;
                default:
                    regions.Roads.LostOfThousand = regions.World.Random.Next(200);
                    regions.Roads.DoubledOfThousand = regions.World.Random.Next(300);
                    regions.World.Trace.Add($"the ways lose {regions.Roads.LostOfThousand} of a thousand");
                    break;
            }

            await PauseAsync(ClosedMillisecondsMax, outageMin);
            regions.Roads.Open();
        }

        regions.Roads.Open();
        regions.Roads.LostOfThousand = 0;
        regions.Roads.DoubledOfThousand = 0;
    }

    private Task PauseAsync(int millisecondsMax, TimeSpan extra = default) => Task.Delay(
        extra + TimeSpan.FromMilliseconds(regions.World.Random.Next(millisecondsMax)), regions.World.Time);
}
