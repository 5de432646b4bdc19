namespace DynaCluster.Model;

public static class RandomForks
{
    /// <summary>Seeds a generator for one task from a shared one, which is locked meanwhile.</summary>
    public static Random Fork(this Random shared)
    {
        lock (shared)
        {
            return new Random(shared.Next());
        }
    }
}
