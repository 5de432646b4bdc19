using System.Runtime.InteropServices;
using System.Text;
using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Vectors;
using DynaCluster.Node.Indexes;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Vectors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Sequencing;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Vectors;

/// <summary>One replica of a vector index with the filter "cat", and a plain model of its entries.</summary>
internal sealed class VectorBed
{
    public const uint IndexId = GlobalIndexSchema.FirstId + 1;

    private readonly Dictionary<string, (float[] Vector, string Category)> _model = [];
    private readonly TableSchema _table;
    private long _position;

    private VectorBed(SequencerBed group, long memoryBytes, VectorSettings settings)
    {
        (Group, _table) = (group, TableSchemas.From(group.Definition));
        Memory = new VectorMemory(memoryBytes, static _ => { }, group.Time);
        Cache = new VectorCodeCache(group.Core, Memory, settings);
        Budget = new MemoryBudget(Limits.RequestMemoryBytesMin, group.Time);
    }

    public static VectorSettings Small { get; } =
        new() { UncachedEntriesMax = 4, PageBytes = 2048, SliceRowsMax = 40, PendingKeysMax = 50, Processors = 2 };

    public SequencerBed Group { get; }

    public VectorMemory Memory { get; }

    public VectorCodeCache Cache { get; }

    public MemoryBudget Budget { get; }

    /// <summary>Whether the last search read codes only.</summary>
    public bool UsedOnlyCodes { get; private set; }

    public int CodedRows => Cache.Find(Range)?.Slices.Sum(static slice => slice.Count) ?? 0;

    /// <summary>An attribute of the entries that are put from now on.</summary>
    public string Body { get; set; } = "";

    private GlobalIndexSchema Index => _table.GlobalIndexes[0];

    private VectorRange Range
        => new(_table.Id, Index.Vector!, KeyCodec.HashEdge(IndexId, 0), KeyCodec.TableEnd(IndexId));

    public static GlobalIndexDefinition Definition(int dimensions, VectorDistance distance = VectorDistance.Euclidean)
        => new()
        {
            Id = IndexId,
            Name = "idx",
            Projection = ProjectionType.All,
            PartitionKey = { new KeyAttribute { Name = "pk", Type = KeyType.String } },
            Vector = new VectorDefinition
            {
                Attribute = "emb",
                Dimensions = (uint)dimensions,
                Distance = (DistanceFunction)distance,
                Filters = { new KeyAttribute { Name = "cat", Type = KeyType.String } },
            },
        };

    public static void Run(GlobalIndexDefinition index, Func<VectorBed, Task> scenario, long memoryBytes = 1 << 26)
    {
        TableDefinition table = SequencerBed.Table();
        table.GlobalIndexes.Add(index);
        SequencerBed.RunLeading(
            async group =>
            {
                group.Log.CommitsAtOnce = true;
                VectorBed bed = new(group, memoryBytes, Small);
                bed.Cache.Start();
                await scenario(bed);
                await bed.Cache.DisposeAsync();
                Assert.Equal((0, 0), (bed.Memory.UsedBytes, bed.Budget.Taken));
            },
            table);
    }

    /// <param name="entries">A null vector deletes the entry. The last letter of a key is its category.</param>
    public async Task PutAsync(params IEnumerable<(string Key, float[]? Vector)> entries)
    {
        IndexBatchRequest request = new()
        {
            Group = 1,
            SourceGroup = 1,
            Table = _table.Id,
            Previous = ChangePositions.Of(new ChangeOffset(_position, 0)),
            Last = ChangePositions.Of(new ChangeOffset(++_position, 0)),
        };
        foreach ((string key, float[]? vector) in entries)
        {
            _model.Remove(key);
            if (vector is not null)
            {
                _model[key] = (vector, key[^1..]);
            }

            request.Changes.Add(new IndexEntryChange
            {
                Index = IndexId,
                Key = ByteString.CopyFrom(StorageKeyOf(key)),
                Entry = vector is null ? ByteString.Empty : EntryOf(key, vector),
            });
        }

        Assert.Null((await IndexBatchWrite.SubmitAsync(Group.Sequencer, request)).Error);
    }

    public Task<VectorSearchResponse> SearchAsync(float[] query, int top, string? category = null)
        => VectorRead.RunAsync(
            Group.Core, Cache, Budget,
            new VectorSearchRequest
            {
                Target = NodeItems.Target(Group.Definition, 1),
                Index = IndexId,
                Low = ByteString.CopyFrom(Range.Low),
                High = ByteString.CopyFrom(Range.High),
                Vector = ByteString.CopyFrom(MemoryMarshal.AsBytes(query.AsSpan())),
                TopK = (uint)top,
                Filter = category is null ? ByteString.Empty : ByteString.CopyFrom(new ExpressionCompiler()
                    .CompileSearchCondition("cat = :c"u8, new(default, NodeItems.Map((":c", category)))).Value
                    .Bind(Index, allowsRanges: true).Value.Filter),
            },
            CancellationToken.None);

    public async Task AssertExactAsync(float[] query, int top, string? category = null)
        => AssertExact(await SearchAsync(query, top, category), query, top, category);

    public void AssertExact(VectorSearchResponse response, float[] query, int top, string? category = null)
    {
        VectorDistance distance = Index.Vector!.Distance;
        Assert.Null(response.Error);
        Assert.Equal(
            _model.Where(one => category is null || one.Value.Category == category)
                .Select(one => (
                    Key: Convert.ToHexString(StorageKeyOf(one.Key)),
                    Score: VectorScores.Of(distance, query, one.Value.Vector)))
                .OrderBy(one => distance == VectorDistance.DotProduct ? -one.Score : one.Score)
                .ThenBy(static one => one.Key, StringComparer.Ordinal).Take(top),
            response.Matches.Select(static match => (Convert.ToHexString(match.Key.Span), match.Score)));
        UsedOnlyCodes = (long)response.ScannedBytes == (long)_model.Count * query.Length;
    }

    /// <summary>Has the codes built.</summary>
    public async Task WarmAsync(float[] query)
    {
        await AssertExactAsync(query, 1);
        await Group.IdleAsync();
    }

    /// <summary>Holds the reads that the action starts, and no later ones.</summary>
    /// <returns>Releases them.</returns>
    public async Task<Action> HoldAsync(Func<Task> action)
    {
        TaskCompletionSource released = new();
        Group.Disk.Released = released.Task;
        await action();
        await Group.IdleAsync();
        Group.Disk.Released = Task.CompletedTask;
        return released.SetResult;
    }

    private byte[] StorageKeyOf(string key)
        => GlobalIndexKeys.PossibleKey(_table, Index, new MapView(NodeItems.Key(key)))!;

    private ByteString EntryOf(string key, float[] vector)
    {
        using ItemWriter entry = new();
        entry.BeginMap();
        foreach ((string name, string text) in new[] { ("pk", key), ("cat", key[^1..]), ("body", Body) })
        {
            entry.Name(Encoding.UTF8.GetBytes(name));
            entry.String(Encoding.UTF8.GetBytes(text));
        }

        entry.Name("emb"u8);
        entry.Binary(MemoryMarshal.AsBytes(vector.AsSpan()));
        entry.EndMap();
        return ByteString.CopyFrom(entry.Written);
    }
}
