using System.Numerics;

namespace DynaCluster.Simulation.Workloads;

/// <summary>The writes to one key that ended without an answer. With slow reads, such a write may still be waiting for
/// the disk while the client's next writes overtake it. They take effect in any order, each at most once.</summary>
internal sealed class LateWrites
{
    private readonly List<Func<Row?, Row?>> _effects = [];

    /// <summary>What the key held when it was last seen, with a bit for each write that had taken effect.</summary>
    private List<(Row? Row, BigInteger Used)> _seen = [(null, 0)];

    public bool AreAllUsed => _seen.TrueForAll(state => BigInteger.PopCount(state.Used) == _effects.Count);

    public void Add(Func<Row?, Row?> effect) => _effects.Add(effect);

    /// <returns>False if the key cannot hold such a row.</returns>
    public bool Saw(Func<Row?, bool> matches)
    {
        List<(Row? Row, BigInteger Used)> fitting = Reachable(_seen).FindAll(state => matches(state.Row));
        _seen = fitting.Count > 0 ? fitting : _seen;
        return fitting.Count > 0;
    }

    public void Wrote(Row? row) => _seen = [.. _seen.Select(state => (row, state.Used)).Distinct()];

    /// <summary>The row, and what the writes can make of it if none has taken effect yet.</summary>
    public IEnumerable<Row?> ResultsFrom(Row? row) => Reachable([(row, 0)]).Select(static state => state.Row);

    private List<(Row? Row, BigInteger Used)> Reachable(List<(Row? Row, BigInteger Used)> starts)
    {
        List<(Row? Row, BigInteger Used)> states = [.. starts];
        for (int at = 0; at < states.Count; at++)
        {
            (Row? row, BigInteger used) = states[at];
            for (int write = 0; write < _effects.Count; write++)
            {
                (Row? Row, BigInteger Used) next = (_effects[write](row), used | (BigInteger.One << write));
                if (next.Used != used && !states.Exists(old => old.Row == next.Row && (old.Used & ~next.Used) == 0))
                {
                    states.Add(next);
                }
            }
        }

        return states;
    }
}
