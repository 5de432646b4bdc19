using DynaCluster.Consensus;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Log;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Simulation.Mutants;

/// <summary>Trims a change log beyond the trim mark, so changes that are still needed are deleted
/// too.</summary>
public sealed class GreedyTrims(ReplicatedState state) : ShownState(state)
{
    private const int ExtraEntries = 1000;

    protected override LogEntry Show(LogEntry entry)
    {
        byte[] payload = entry.Payload.ToArray();
        EntryReader reader = new(payload);
        while (reader.MoveNext())
        {
            if (reader is { Mutation: MutationKind.DeleteRange, Family: ColumnFamily.Changes })
            {
                uint table = ChangeOffset.TableOf(reader.Value);
                ChangeOffset end = ChangeOffset.OfKey(reader.Value);
                payload.AsSpan().Overlaps(reader.Value, out int at);
                ChangeOffset beyond = new(end.Index + ExtraEntries, 0);
                beyond.WriteKey(table, payload.AsSpan(at, ChangeOffset.KeyLength));
            }
        }

        return entry with { Payload = payload };
    }
}
