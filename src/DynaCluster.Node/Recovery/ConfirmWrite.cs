using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Recovery;

/// <summary>Stores that the changes up to a pending marker are in the archive, so that they can be trimmed.
/// </summary>
internal sealed class ConfirmWrite(JournalConfirm confirm) : GroupWrite<JournalResponse>
{
    private IReadOnlyList<Recording> _recordings = [];

    public override TableVersion Table => default;

    public override int Bytes => confirm.CalculateSize();

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
        => _recordings = JournalRecords.RecordingsOf(state).Ended;

    public override void Evaluate(Evaluation evaluation)
    {
        JournalState? journal = JournalRecords.StateOf(evaluation);
        int at = journal?.Pending.ToList().FindIndex(pending => pending.Id == confirm.Marker) ?? -1;
        if (journal is not null && (at == 0 || (at > 0 && journal.Archived.Id == confirm.FromMarker)))
        {
            JournalMarker marker = journal.Pending[at];
            AddBytes(journal);
            for (; at >= 0; at--)
            {
                journal.Pending.RemoveAt(at);
            }

            JournalRecords.Advance(evaluation, journal, marker, _recordings);
            JournalRecords.Put(evaluation, journal);
        }

        Decide(new JournalResponse { State = journal });
    }

    protected override JournalResponse Failure(RequestError error) => new() { Error = error };

    private void AddBytes(JournalState journal)
    {
        if (confirm.Bytes.Count == 0)
        {
            return;
        }

        Dictionary<uint, TableBytes> totals = journal.ArchivedBytes.ToDictionary(static one => one.Table);
        foreach (TableBytes added in confirm.Bytes)
        {
            if (!totals.TryGetValue(added.Table, out TableBytes? total))
            {
                journal.ArchivedBytes.Add(totals[added.Table] = total = new TableBytes { Table = added.Table });
            }

            total.Bytes += added.Bytes;
        }
    }
}
