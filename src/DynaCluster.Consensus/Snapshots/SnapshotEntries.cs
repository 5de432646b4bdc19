using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Log;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Consensus.Snapshots;

/// <summary>Encodes and decodes the committed entries in messages to learners.</summary>
internal static class SnapshotEntries
{
    /// <summary>The committed entries' payload in one response to a learner. A larger entry is sent alone.</summary>
    private const int FetchLogBytesMax = 4 * 1024 * 1024;

    /// <summary>Adds the committed entries from <paramref name="first"/> on, up to a byte limit.</summary>
    public static void Read(GroupLog log, long first, LogResponse response)
    {
        List<LogEntry> entries = [];
        if (first > response.CommitIndex
            || !log.TryRead(first, response.CommitIndex, FetchLogBytesMax, entries))
        {
            return;
        }

        if (!entries.TrueForAll(static entry => EntriesRequest.FitsFrame(entry)))
        {
            // A single voter running an earlier version committed an oversized entry. A snapshot covers it.
            response.Answer = LogAnswer.CutOff;
            return;
        }

        foreach (LogEntry entry in entries)
        {
            response.Entries.Add(new CommittedEntry
            {
                Index = entry.Index,
                Term = entry.Term,
                Kind = (uint)entry.Kind,
                Payload = UnsafeByteOperations.UnsafeWrap(entry.Payload),
            });
        }
    }

    public static List<LogEntry> Of(LogResponse response)
        => [.. response.Entries.Select(
            entry => new LogEntry(entry.Index, entry.Term, checked((LogEntryKind)entry.Kind), entry.Payload.Memory))];
}
