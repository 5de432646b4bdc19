using DynaCluster.Archive.Buckets;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.Stores;
using DynaCluster.Files;
using DynaCluster.Files.Sources;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Imports;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Files;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Tests.Archive.Buckets;
using DynaCluster.Tests.Node.Cluster;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Jobs.Imports;

public sealed class ImportRunnerTests : IPartitionChannel, IDisposable
{
    private readonly BucketBed _bed = new();
    private readonly CatalogView _catalog = new();
    private readonly FakeTimeProvider _time = new();
    private readonly List<ImportNote> _notes = [];
    private readonly ImportJob _job = new()
    {
        Id = 1,
        Table = 1,
        Progress = new ImportProgress(),
        Bucket = new BucketImport { Node = 1, Bucket = "b", Format = "ION" },
    };

    public ImportRunnerTests()
    {
        _bed.Write("b/rows", "{id:1} {id:2}");
        using RowSource rows = BucketImports.Open(_bed.Buckets, _job.Bucket, BucketBed.Table, null, Token);
        _job.Source = rows.Identity;
        _catalog.Advance(new CatalogSnapshot
        {
            Revision = 1,
            Cluster = new ClusterDefinition(),
            Imports = [_job],
            Nodes = Catalogs.Of(1, [Catalogs.Node(1)]).Nodes,
            Tables = CatalogTables.Empty.With([], [new(BucketBed.Table, null!)]),
        });
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _bed.Dispose();

    ValueTask<IGroupAnswer> IPartitionChannel.SendAsync(IGroupRequest request, CancellationToken token)
    {
        _notes.Add(((CatalogRequest)request).NoteImport);
        return new ValueTask<IGroupAnswer>(new CatalogResponse());
    }

    [Fact]
    public async Task Transient_failures_of_the_bucket_and_the_table_are_retried()
    {
        int loads = 0;
        ImportRunner runner = new(ContextOf(node: 1) with
        {
            Buckets = new FlakyBuckets(_bed.Buckets),
            Router = new SimulatedJobHost { Load = _ => ++loads == 1 ? ApiErrors.InternalFailure : null },
            Time = TimeProvider.System,
            Settings = new JobSettings { Tick = TimeSpan.FromMilliseconds(1) },
        });
        await runner.Tasks(_catalog.Current).Single().RunAsync(Token);
        Assert.Equal((true, "", 2, 2), (_notes[^1].Ends, _notes[^1].FailureCode, _notes[^1].Progress.Rows, loads));
    }

    [Theory]
    [InlineData(2, false, 10)]
    [InlineData(2, true, 0)]
    [InlineData(3, true, null)]
    public void The_leader_takes_over_from_an_owner_that_is_down_or_has_stalled(ulong node, bool isDown, int? seconds)
    {
        SimulatedWorld world = new(1);
        List<int> starts = [];
        world.Run(async () =>
        {
            JobContext context = ContextOf(node, isDown) with { Time = world.Time };
            long begun = world.Time.GetTimestamp();
            async Task RunAsync(CancellationToken token)
            {
                starts.Add((int)world.Time.GetElapsedTime(begun).TotalSeconds);
                for (; ; await context.DelayAsync(TimeSpan.FromSeconds(0.3), CancellationToken.None))
                {
                    token.ThrowIfCancellationRequested();
                    _job.Progress.Rows++; // its own progress must not end the takeover
                }
            }

            ImportRunner imports = new(context);
            await using JobDriver driver = new(
                context, [catalog => imports.Tasks(catalog).Select(task => task with { RunAsync = RunAsync })]);
            driver.Start();
            await context.DelayAsync(TimeSpan.FromSeconds(60), CancellationToken.None);
        });
        Assert.Equal(seconds is { } start ? [start] : [], starts);
    }

    [Fact]
    public async Task Other_files_fail_the_import_only_on_its_owner()
    {
        _bed.Write("b/rows", "{id:3}");
        await Assert.ThrowsAsync<InputException>(
            () => new ImportRunner(ContextOf(node: 2)).Tasks(_catalog.Current).Single().RunAsync(Token));
        Assert.Empty(_notes);
        await new ImportRunner(ContextOf(node: 1)).Tasks(_catalog.Current).Single().RunAsync(Token);
        Assert.StartsWith("The files have changed", Assert.Single(_notes).FailureMessage);
    }

    [Fact]
    public async Task Only_its_owner_continues_an_import_with_deletes()
    {
        WriteExportsWithDelete();
        List<bool> deletes = [];
        InputException rejected = await Assert.ThrowsAsync<InputException>(() => LoadAsync(node: 2, deletes));
        Assert.StartsWith("The import contains deletes, so only node 1 can continue it.", rejected.Message);
        Assert.Equal((0, 0), (deletes.Count, _notes.Count));

        await LoadAsync(node: 1, deletes);
        Assert.Equal([false, true], deletes);
        Assert.Equal((true, ""), (_notes[^1].Ends, _notes[^1].FailureCode));
    }

    [Fact]
    public async Task Any_node_continues_an_import_with_deletes_whose_owner_has_left_the_cluster()
    {
        _job.Bucket.Node = 7;
        WriteExportsWithDelete();
        List<bool> deletes = [];
        await LoadAsync(node: 2, deletes);
        Assert.Equal([false, true], deletes);
        Assert.Equal((true, ""), (_notes[^1].Ends, _notes[^1].FailureCode));
    }

    [Fact]
    public async Task Any_node_fails_an_import_whose_owner_has_left_the_cluster()
    {
        _job.Bucket.Node = 7;
        _bed.Write("b/rows", "{id:3}");
        await new ImportRunner(ContextOf(node: 2)).Tasks(_catalog.Current).Single().RunAsync(Token);
        Assert.StartsWith("The files have changed", Assert.Single(_notes).FailureMessage);
    }

    [Fact]
    public async Task An_import_with_an_invalid_item_ends_as_failed()
    {
        _bed.Write("b/rows", "{id:1} {other:2}");
        using RowSource rows = BucketImports.Open(_bed.Buckets, _job.Bucket, BucketBed.Table, null, Token);
        _job.Source = rows.Identity;

        await new ImportRunner(ContextOf(node: 1)).Tasks(_catalog.Current).Single().RunAsync(Token);

        Assert.Equal((true, BucketImports.InvalidItems), (_notes[^1].Ends, _notes[^1].FailureCode));
    }

    [Fact]
    public async Task A_canceled_import_stops_retrying()
    {
        ImportRunner runner = new(ContextOf(node: 1) with
        {
            Router = new SimulatedJobHost
            {
                Load = _ =>
                {
                    _job.EndedAtMs = 1;
                    return ApiErrors.LoadEnded;
                },
            },
        });
        await runner.Tasks(_catalog.Current).Single().RunAsync(Token).WaitAsync(TimeSpan.FromMinutes(1), Token);
        Assert.Empty(_notes);
    }

    /// <summary>The job's source becomes a full export of one item and an incremental one that deletes it.</summary>
    private void WriteExportsWithDelete()
    {
        void Write(string name, string text) => _bed.Write($"b/p/AWSDynamoDB/{name}", text);
        Write("1/manifest-summary.json", "{'exportTime':'2030-01-01T00:00Z'}");
        Write("1/manifest-files.json", "{'dataFileS3Key':'p/AWSDynamoDB/1/data/a.json'}");
        Write("1/data/a.json", "{'Item':{'id':{'S':'a'}}}");
        Write("2/manifest-summary.json", "{'exportFromTime':'2030-01-01T00:00Z','exportToTime':'2030-01-02T00:00Z'}");
        Write("2/manifest-files.json", "{'dataFileS3Key':'p/AWSDynamoDB/data/b.json'}");
        Write("data/b.json", "{'Metadata':{},'Keys':{'id':{'S':'a'}}}");
        (_job.Bucket.Prefix, _job.Bucket.Format) = ("p", "DYNAMODB_JSON");
        using RowSource rows = BucketImports.Open(_bed.Buckets, _job.Bucket, BucketBed.Table, null, Token);
        _job.Source = rows.Identity;
    }

    /// <summary>Runs the job on a node, and notes for each loaded row whether it is a delete.</summary>
    private Task LoadAsync(ulong node, List<bool> deletes) => new ImportRunner(ContextOf(node) with
    {
        Router = new SimulatedJobHost
        {
            Load = request =>
            {
                deletes.AddRange(request.Rows.Select(static row => row.Deletes));
                return null;
            },
        },
    }).Tasks(_catalog.Current).Single().RunAsync(Token);

    /// <summary>Node 2 leads the catalog.</summary>
    private JobContext ContextOf(ulong node, bool isDown = false) => new()
    {
        FindObjectLockDaysAsync = static _ => Task.FromResult(0),
        Node = node,
        Catalog = _catalog,
        Host = new SimulatedJobHost(),
        Router = new SimulatedJobHost(),
        Partitions = new PartitionClient(
            this,
            new ScriptedView(() => null) { Leading = _ => node == 2, Leaders = _ => 2, Unreachable = _ => isDown },
            _time, new Random(1)),
        Store = new FolderStore(_bed.At("archive"), FreeSpace.Unlimited),
        IsArchiveNamed = false,
        Runs = null,
        Clock = GroupClock.Of(_time),
        SortSpace = new SortSpace(static () => new MemoryStream(), FreeSpace.Unlimited),
        Buckets = _bed.Buckets,
        Time = _time,
        Random = new Random(1),
        Log = NullLogger.Instance,
        Failed = static failure => throw failure,
    };
}
