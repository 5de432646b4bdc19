using System.Buffers.Binary;
using System.Collections.Frozen;
using System.Text;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace DynaCluster.Placement.Catalog;

/// <summary>Builds the snapshots for <see cref="CatalogView"/> from group 0's applied state. It reads the whole catalog
/// once, and then only the records that have changed. Use it only between two applies.</summary>
public sealed class CatalogSnapshots
{
    private static readonly Comparer<StreamDefinition> s_streamOrder = Comparer<StreamDefinition>.Create(
        static (x, y) => Compare(x, y.TableName, y.Label));

    private readonly PartitionState _state;
    private readonly SortedDictionary<uint, GroupPlacement> _placements = [];
    private readonly Dictionary<JobId, Job?> _openJobs = [];
    private readonly SortedDictionary<uint, ImportJob> _importsById = [];
    private readonly CatalogCopy _rest = new() { Recovery = new RecoveryState() };
    private CatalogTables _tables = CatalogTables.Empty;
    private StreamDefinition[] _streams = [];
    private ImportJob[]? _imports;
    private JobChanges _endedJobs = new();
    private Identities _identities = new();
    private AccessRecords _access = AccessRecords.Empty;

    public CatalogSnapshots(PartitionState state)
    {
        _state = state;
        Load([], [(byte)CatalogRecord.Job]); // jobs are many, and are read on demand
        Load([(byte)CatalogRecord.Access], [(byte)CatalogRecord.Access + 1]);
        state.CatalogChanged = Note;
    }

    public CatalogSnapshot Build()
    {
        if (_rest.Cluster is null)
        {
            return CatalogSnapshot.Empty;
        }

        foreach (JobId ended in _openJobs.Keys.Except(_rest.Recovery.OpenJobs).ToArray())
        {
            _openJobs.Remove(ended);
        }

        CatalogCopy rest = new()
        {
            Revision = _state.AppliedIndex,
            Cluster = _rest.Cluster,
            LastReplicaId = _rest.LastReplicaId,
            Recovery = _rest.Recovery,
            Nodes = { _rest.Nodes },
            Regions = { _rest.Regions },
            AbsentTables = { _rest.AbsentTables },
            Placements = { _placements.Values },
            Jobs = { _rest.Recovery.OpenJobs.Select(FindOpenJob).OfType<Job>() },
        };
        return Of(rest, _tables, _streams, (_identities, _access), _imports ??= [.. _importsById.Values]) with
        {
            EndedJobs = _endedJobs,
        };
    }

    internal static int Compare(StreamDefinition stream, string tableName, string label)
        => string.CompareOrdinal(stream.TableName, tableName) is var order and not 0
            ? order
            : string.CompareOrdinal(stream.Label, label);

    /// <param name="rest">Everything but what the others name.</param>
    /// <param name="streams">Ascending by table name and label.</param>
    internal static CatalogSnapshot Of(
        CatalogCopy rest, CatalogTables tables, IReadOnlyList<StreamDefinition> streams,
        (Identities Users, AccessRecords Records) access, IReadOnlyList<ImportJob> imports) => new()
        {
            Revision = rest.Revision,
            Cluster = rest.Cluster,
            Map = SplitFacts.MapOf(rest.Cluster),
            Tables = tables,
            Nodes = rest.Nodes.ToFrozenDictionary(node => node.Id),
            Placements = rest.Placements.ToFrozenDictionary(placement => placement.Group),
            NodesByReplica = rest.Placements.SelectMany(placement => placement.Replicas)
                .ToFrozenDictionary(replica => replica.Replica, replica => replica.Node),
            LastReplicaId = rest.LastReplicaId,
            Streams = streams,
            Regions = rest.Regions,
            AbsentTables = rest.AbsentTables,
            Identities = access.Users,
            Access = access.Records,
            Imports = imports,
            Recovery = rest.Recovery ?? new RecoveryState(),
            Jobs = rest.Jobs,
        };

    private static void Replace<T>(RepeatedField<T> list, IEnumerable<T> content)
    {
        list.Clear();
        list.Add(content);
    }

    private static void Store<T>(
        SortedDictionary<uint, T> records, ReadOnlySpan<byte> key, byte[]? value, MessageParser<T> parser)
        where T : IMessage<T>
    {
        uint number = BinaryPrimitives.ReadUInt32BigEndian(key[1..]);
        if (value is null)
        {
            records.Remove(number);
        }
        else
        {
            records[number] = parser.ParseFrom(value);
        }
    }

    /// <summary>The parts of a table's or a stream's key: the account, the table's name, and the label.</summary>
    private static string[] NamesIn(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key[1..]).Split('\0');

    private void Load(ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
    {
        using IStorageCursor cursor = _state.OpenCursor(ColumnFamily.Catalog, low, high, reverse: false);
        while (cursor.MoveNext())
        {
            Note(cursor.Key, cursor.Value.ToArray());
        }
    }

    private Job? FindOpenJob(JobId id)
        => _openJobs.TryGetValue(id, out Job? job) ? job : _openJobs[id] = JobRecords.Find(_state, id);

    /// <param name="value">Null if the record was deleted.</param>
    private void Note(ReadOnlySpan<byte> key, byte[]? value)
    {
        switch ((CatalogRecord)key[0])
        {
            case CatalogRecord.Cluster:
                _rest.Cluster = ClusterDefinition.Parser.ParseFrom(value);
                break;
            case CatalogRecord.Counters:
                _rest.LastReplicaId = CatalogCounters.Parser.ParseFrom(value ?? []).LastReplicaId;
                break;
            case CatalogRecord.Table:
                _tables = value is null
                    ? _tables.With(_tables.Find(NamesIn(key)[1]) is { } removed ? [removed] : [], [])
                    : _tables.With([], [_tables.EntryOf(TableDefinition.Parser.ParseFrom(value))]);
                break;
            case CatalogRecord.Nodes:
                Replace(_rest.Nodes, NodeDefinitions.Parser.ParseFrom(value ?? []).Nodes);
                break;
            case CatalogRecord.Placement:
                Store(_placements, key, value, GroupPlacement.Parser);
                break;
            case CatalogRecord.Stream:
                NoteStream(NamesIn(key), value);
                break;
            case CatalogRecord.Regions:
                Replace(_rest.Regions, RegionDefinitions.Parser.ParseFrom(value ?? []).Regions);
                break;
            case CatalogRecord.AbsentTables:
                Replace(_rest.AbsentTables, AbsentTables.Parser.ParseFrom(value ?? []).Tables);
                break;
            case CatalogRecord.Identities:
                _identities = Identities.Parser.ParseFrom(value ?? []);
                break;
            case CatalogRecord.Access:
                _access = value is null
                    ? _access.With([new() { Kind = (AccessKind)key[1], Name = Encoding.UTF8.GetString(key[2..]) }], [])
                    : _access.With([], [AccessRecord.Parser.ParseFrom(value)]);
                break;
            case CatalogRecord.Recovery:
                _rest.Recovery = RecoveryState.Parser.ParseFrom(value ?? []);
                break;
            case CatalogRecord.ImportJob:
                Store(_importsById, key, value, ImportJob.Parser);
                _imports = null;
                break;
            case CatalogRecord.Job:
                NoteJob(key, value is null ? null : Job.Parser.ParseFrom(value));
                break;
        }
    }

    private void NoteJob(ReadOnlySpan<byte> key, Job? job)
    {
        if (job is not null)
        {
            _openJobs[job.Id] = job; // the next snapshot forgets it if it has ended
        }

        _endedJobs = job is { IsOpen: true } ? _endedJobs : _endedJobs.With(key, job);
    }

    private void NoteStream(string[] names, byte[]? value)
    {
        int at = Array.BinarySearch(
            _streams, new StreamDefinition { TableName = names[1], Label = names[2] }, s_streamOrder);
        (int before, int after) = at >= 0 ? (at, at + 1) : (~at, ~at);
        ReadOnlySpan<StreamDefinition> stored = value is null ? [] : [StreamDefinition.Parser.ParseFrom(value)];
        _streams = [.. _streams.AsSpan(0, before), .. stored, .. _streams.AsSpan(after)];
    }
}
