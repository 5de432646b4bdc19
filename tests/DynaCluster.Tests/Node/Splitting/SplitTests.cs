using DynaCluster.Archive.Journals;
using DynaCluster.Model.Log;
using DynaCluster.Node.Splitting;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Splitting;

/// <summary>What a split does to requests, transactions and streams.</summary>
public sealed class SplitTests
{
    [Fact]
    public void HazardE01_E02_A_read_that_waits_while_its_key_moves_is_rejected() => SplitBed.Run(async bed =>
    {
        WriteResponse? written = await bed.Client.WriteAsync(bed.Table.Update(SplitBed.Moved, 1));
        await Task.Delay(TimeSpan.FromMilliseconds(500), bed.Cluster.World.Time);
        Task<GroupSplit> splitting = bed.SplitAsync();
        List<Task<GetResponse>> reads = [];
        while (!splitting.IsCompleted)
        {
            GetRequest get = new(bed.Table.Get(SplitBed.Moved)) { Consistent = false, Target = { RangeEpoch = 1 } };
            get.LeastIndex = bed.Cluster.Ring.Splits is [var split] ? split.Index : written!.AppliedIndex;
            reads.Add(bed.AskAsync(get));
            await Task.Delay(TimeSpan.FromMilliseconds(1), bed.Cluster.World.Time);
        }

        GetResponse[] responses = await Task.WhenAll(reads);
        Assert.Contains(responses, one => one.Error?.Splits.Count == 1);
        Assert.All(responses, one => Assert.True(one.Found || one.Error is not null));
    });

    [Fact]
    public void HazardE04_Writes_during_a_split_count_exactly_once() => SplitBed.Run(async bed =>
    {
        Task splitting = bed.SplitAsync();
        List<Task> writes = [];
        while (!splitting.IsCompleted)
        {
            writes.Add(bed.Client.WriteAsync(bed.Table.Update(SplitBed.Moved, 1)));
            await Task.Delay(TimeSpan.FromMilliseconds(1), bed.Cluster.World.Time);
        }

        await Task.WhenAll(writes);
        Assert.Equal(writes.Count, await bed.CountOfAsync(SplitBed.Moved));
    });

    [Fact]
    public void HazardE05_A_slow_leader_does_not_read_what_its_child_has_overwritten()
    {
        TaskCompletionSource released = new();
        ElasticForms slow =
            new() { BeforeCreation = life => life.Host!.Open.Leads(1) ? released.Task : Task.CompletedTask };
        SplitBed.Run(nodes: 3, slow, async bed =>
        {
            SimulatedCluster cluster = bed.Cluster;
            await bed.Client.WriteAsync(bed.Table.Update(SplitBed.Moved, 1));
            Task splitting = bed.SplitAsync();
            while (cluster.Ring.Splits.Count == 0)
            {
                await bed.Client.PauseShortlyAsync();
            }

            WriteRequest toChild = bed.Table.Update(SplitBed.Moved, 2);
            (toChild.Target.Group, toChild.Target.RangeEpoch) = cluster.Ring.Map.OwnerOf(SplitBed.Cut);
            Assert.Null((await bed.AskAsync(toChild)).Error);
            GetRequest get = new(bed.Table.Get(SplitBed.Moved)) { Target = { RangeEpoch = 1 } };
            Task<GetResponse> reading =
                cluster.Serving.Single(life => life.Host!.Open.Leads(1)).CallAsync(node => node.AskAsync(get, default));
            await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.World.Time); // virtual: the read could finish
            Assert.False(reading.IsCompleted);
            released.SetResult();
            Assert.NotEmpty((await reading).Error.Splits);
            await splitting;
        });
    }

    [Fact]
    public void HazardE09_A_split_for_other_voters_is_declined() => SplitBed.Run(async bed =>
    {
        GroupSplit split = await bed.PlanAsync();
        split.Founders[0].ParentReplica += 10;

        Assert.NotEmpty((await bed.AskAsync(new SplitRequest { Split = split })).Obstacle);
        Assert.Empty(bed.Cluster.Ring.Splits);
    });

    [Fact]
    public void HazardE09_A_split_that_gets_another_index_is_skipped()
    {
        using PartitionState state = new(1, new MemoryEngine(), TimeProvider.System, faults: null);
        using EntryWriter writer = new();
        writer.BeginSplit(SplitTail.Encode(index: 2, (2, 0, 9), [1], []));
        byte[] split = writer.Finish(default);
        ApplyVerdict[] verdicts = new ApplyVerdict[2];

        state.Apply([new(1, 1, LogEntryKind.Application, split), new(2, 1, LogEntryKind.Application, split)], verdicts);

        Assert.Equal([ApplyVerdict.SkippedChain, ApplyVerdict.Accepted], verdicts);
        Assert.Equal((0UL, 9UL), state.Meta.Hashes);
    }

    [Fact]
    public void HazardE17_E18_E19_E36_E45_E48_No_half_responds_for_the_whole() => SplitBed.Run(async bed =>
    {
        GroupSplit split = await bed.SplitAsync();
        IGroupRequest[] requests =
        [
            new IndexBatchRequest { Group = 1, RangeEpoch = 1 }, new BackfillRequest { Group = 1, RangeEpoch = 1 },
            new SchemaRequest { Group = 1, RangeEpoch = 1 }, new ReplicationRequest { Group = 1, RangeEpoch = 1 },
            new OutcomeRequest { Group = 1, RangeEpoch = 1 }, new LocksRequest { Group = 1, RangeEpoch = 1 },
            new ItemPageRequest { Group = 1, RangeEpoch = 1 }, new JournalRequest { Group = 1, RangeEpoch = 1 },
            new CapacityRequest { Group = 1, RangeEpoch = 1 }, new WatchRequest { Group = 1, RangeEpoch = 1 },
        ];
        foreach (IGroupRequest request in requests)
        {
            Assert.Equal([split], (await bed.Life.CallAsync(node => node.SendAsync(request, default))).Error!.Splits);
        }
    });

    [Fact]
    public void HazardE20_Every_kind_of_record_has_a_split_rule()
        => Assert.All(Enum.GetValues<RecordKind>(), kind => Assert.True(Enum.IsDefined(kind.OnSplit())));

    [Fact]
    public void HazardE23_A_split_deletes_ranges_only_for_tables_that_have_keys() => SplitBed.Run(async bed =>
    {
        await bed.Client.WriteAsync(bed.Table.Update(SplitBed.Moved, 1));
        await Task.WhenAll(Enumerable.Range(0, 20).Select(table => bed.AskAsync(RowTable.Create($"empty-{table}"))));
        GroupSplit split = await bed.SplitAsync();
        List<LogEntry> entries = await bed.Cluster.Nodes[0].LogOf(1)!.Log.ReadAsync(split.Index, 1);
        int ranges = 0;
        for (EntryReader reader = new(entries[0].Payload.Span); reader.MoveNext();)
        {
            ranges += reader.Mutation == MutationKind.DeleteRange ? 1 : 0;
        }

        Assert.InRange(ranges, 1, 4); // the items, the item collections, an LSI and a GSI
    });

    [Fact]
    public void HazardE34_Of_two_planned_splits_only_one_happens() => SplitBed.Run(async bed =>
    {
        GroupSplit[] planned = [await bed.PlanAsync(), await bed.PlanAsync()];
        SplitResponse[] responses =
            await Task.WhenAll(planned.Select(one => bed.AskAsync(new SplitRequest { Split = one })));

        Assert.Equal(Assert.Single(bed.Cluster.Ring.Splits), Assert.Single(responses, one => one.Split != null).Split);
    });

    [Fact]
    public void HazardE35_Both_new_shards_name_the_closed_one() => SplitBed.Run(async bed =>
    {
        GroupSplit split = await bed.SplitAsync();
        ShardsRequest request = new() { Group = 1, Table = bed.Table.Schema.Id, Stream = bed.Table.Schema.Stream!.Id };
        Shard[] parent = [.. (await bed.AskAsync(request)).Shards];
        Shard child = Assert.Single((await bed.AskAsync(new ShardsRequest(request) { Group = split.Child })).Shards);

        Assert.Equal([split.Index, 0], parent.Select(shard => shard.EndIndex));
        Assert.Equal(parent[0].StartIndex, parent[1].ParentStart);
        Assert.Equal(new Shard(parent[1]) { ParentGroup = 1 }, child);
    });

    [Fact]
    public void A_childs_shard_is_readable_from_its_start_after_its_log_was_trimmed() => SplitBed.Run(async bed =>
    {
        await bed.Client.WriteAsync(bed.Table.Update(SplitBed.Moved, 1));
        GroupSplit split = await bed.SplitAsync();
        await bed.Client.WriteAsync(bed.Table.Update(SplitBed.Moved, 1));
        await Task.Delay(TimeSpan.FromSeconds(40), bed.Cluster.World.Time);

        ChangesResponse read = await bed.AskAsync(new ChangesRequest
        {
            Group = split.Child,
            Table = bed.Table.Schema.Id,
            Stream = bed.Table.Schema.Stream!.Id,
            Shard = split.Index,
            Start = ChangeStart.At,
            Limit = 10,
        });
        Assert.Equal((false, 1), (read.Trimmed, read.Changes.Count));
    });

    [Fact]
    public void HazardE39_E43_Both_halves_settle_their_own_keys_before_the_response() => SplitBed.Run(async bed =>
    {
        Task? split = null;
        await bed.TransactAsync(
            request => request is SettleRequest { Committed: true } ? split ??= bed.SplitAsync(2) : Task.CompletedTask,
            SplitBed.Kept, SplitBed.Other, SplitBed.OtherMoved);

        Assert.NotNull(split);
        Assert.Equal((1, 1), (await bed.CountOfAsync(SplitBed.Other), await bed.CountOfAsync(SplitBed.OtherMoved)));
        Assert.All(bed.Cluster.DataGroups, one => bed.Cluster.Ring.CheckOwnership(one, bed.Cluster.Copy(one)!.State));
    });

    [Fact]
    public void HazardE40_E42_A_transaction_starts_again_if_its_coordinator_splits() => SplitBed.Run(async bed =>
    {
        Task? split = null;
        TransactVerdict verdict = await bed.TransactAsync(
            request => request is TransactRequest { Step: TransactStep.Decide, Since: > 0 }
                ? split ??= bed.SplitAsync()
                : Task.CompletedTask,
            SplitBed.Moved, SplitBed.Kept, SplitBed.Other);

        Assert.Equal((TransactVerdict.Done, 1), (verdict, bed.Cluster.Ring.Splits.Count));
        Assert.Equal((1, 1), (await bed.CountOfAsync(SplitBed.Kept), await bed.CountOfAsync(SplitBed.Moved)));
    });

    [Fact]
    public void HazardE42_A_group_rejects_a_foreign_key_whatever_the_epoch() => SplitBed.Run(async bed =>
    {
        await bed.SplitAsync();
        Assert.NotEmpty((await bed.AskAsync(bed.Table.Put(SplitBed.Moved, 1))).Error.Splits);
    });

    [Fact]
    public void HazardE44_A_childs_journal_starts_before_its_inherited_transactions() => SplitBed.Run(async bed =>
    {
        await bed.AskAsync(new JournalRequest { Group = 1, Mark = new() });
        TransactResponse prepared = await bed.AskAsync(new TransactRequest
        {
            Step = TransactStep.Prepare,
            TryId = ByteString.CopyFromUtf8("attempt"),
            Actions = { bed.Table.Put(SplitBed.Moved, 1) },
        });
        await bed.SplitAsync();

        JournalState journal = (await bed.AskAsync(new JournalRequest { Group = 1 })).State;
        Assert.Single(JournalChain.ChildrenOf(new ArchiveRange(), journal.Splits, prepared.Time + 1));
    });

    [Fact]
    public void HazardE49_Only_the_served_requests_of_clients_count_as_heat()
    {
        GroupHeat heat = new();
        heat.Note(new ItemPageRequest(), new ItemPageResponse());
        heat.Note(new ReplicationRequest(), new ReplicationResponse());
        heat.Note(new GetRequest(), new GetResponse { Error = new() { Throttle = new() } });
        heat.Note(new GetRequest(), new GetResponse());
        Assert.Equal(1, heat.Requests);
    }

    [Fact]
    public void HazardE51_A_token_is_found_after_its_coordinator_has_split() => SplitBed.Run(async bed =>
    {
        Task<TransactVerdict> TransactAsync()
            => bed.TransactAsync(_ => Task.CompletedTask, SplitBed.Moved, SplitBed.Other);
        await TransactAsync();
        await bed.SplitAsync();

        Assert.Equal(TransactVerdict.Repeated, await TransactAsync());
        Assert.Equal(1, await bed.CountOfAsync(SplitBed.Other));
    });

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void A_simulated_node_splits_under_faults()
    {
        RunReport report = SimulationRun.Run(1, NodeForms.Real with { Elastic = new() }, operations: 30);
        Assert.Empty(report.Findings);
        Assert.NotEqual(0, report.SplitCount);
    }
}
