using System.Numerics;

namespace DynaCluster.Simulation.Workloads;

/// <summary>The writes to one key that ended without an answer. With slow reads, such a write may still be waiting for
/// the disk while the client's next writes overtake it.</summary>
internal sealed class LateWrites
{
    private readonly List<Func<Row?, Row?>> _effects = [];

    public bool IsEmpty => _effects.Count == 0;

    public void Add(Func<Row?, Row?> effect) => _effects.Add(effect);

    /// <summary>The row, and what any of the writes can make of it in any order, each at most once.</summary>
    public IEnumerable<Row?> ResultsFrom(Row? start)
    {
        List<(Row? Row, BigInteger Used)> states = [(start, 0)];
        for (int at = 0; at < states.Count; at++)
        {
            (Row? row, BigInteger used) = states[at];
            yield return row;
            for (int write = 0; write < _effects.Count; write++)
            {
                (Row? Row, BigInteger Used) next = (_effects[write](row), used | (BigInteger.One << write));
                if (next.Used != used && !states.Exists(old => old.Row == next.Row && (old.Used & ~next.Used) == 0))
                {
                    states.Add(next);
                }
            }
        }
    }
}
