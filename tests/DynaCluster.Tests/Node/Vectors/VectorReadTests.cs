using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Vectors;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Node.Vectors;

/// <summary>A replica's search equals a brute-force search, whatever the state of its codes.</summary>
public sealed class VectorReadTests
{
    private static readonly float[] s_origin = [0, 0];

    [Theory(Explicit = true)]
    [Trait("Suite", "properties")]
    [InlineData(VectorDistance.Cosine)]
    [InlineData(VectorDistance.Euclidean)]
    [InlineData(VectorDistance.DotProduct)]
    public void Results_are_the_same_with_full_partial_and_absent_codes(VectorDistance distance)
    {
        Dictionary<string, int> seen = [];
        for (int seed = 0; seed < 90; seed++)
        {
            RandomVectors vectors = new(seed);
            long sliceBytes = (VectorBed.Small.SliceRowsMax * (vectors.Dimensions + 96)) + 8192;
            long memory = (seed % 3) switch { 0 => 0, 1 => 8192 + (2 * sliceBytes), _ => 1 << 26 };
            VectorBed.Run(VectorBed.Definition(vectors.Dimensions, distance), ScenarioAsync, memory);

            async Task ScenarioAsync(VectorBed bed)
            {
                Random random = vectors.Random;
                await bed.PutAsync(Enumerable.Range(0, 150).Select(i => ($"{i}", (float[]?)vectors.Next())));
                await bed.WarmAsync(vectors.Next());
                await bed.AssertExactAsync(vectors.Next(), 10);
                string state = bed.CodedRows switch { 0 => "absent", 150 => "full", _ => "partial" };
                seen[state] = seen.GetValueOrDefault(state) + 1;
                for (int round = 0; round < 6; round++)
                {
                    await bed.PutAsync(Enumerable.Range(0, random.Next(1, 30))
                        .Select(_ => ($"{random.Next(200)}", random.Next(4) == 0 ? null : vectors.Next())));
                    await bed.AssertExactAsync(vectors.Next(), random.Next(1, 101));
                    await bed.Group.IdleAsync();
                    await bed.AssertExactAsync(vectors.Next(), random.Next(1, 5));
                    await bed.AssertExactAsync(vectors.Next(), random.Next(1, 20), category: $"{round}");
                }
            }
        }

        Assert.All(["full", "partial", "absent"], state => Assert.InRange(seen[state], 15, 90));
    }

    [Fact]
    public void HazardV08_A_search_sees_a_write_before_and_after_its_row_is_updated() => RunWarm(async bed =>
    {
        Action release = await bed.HoldAsync(() => bed.PutAsync(("new", [0.5f, 0]), ("99", [0.25f, 0])));
        await bed.AssertExactAsync(s_origin, 3);
        release();
        await bed.Group.IdleAsync();
        await bed.AssertExactAsync(s_origin, 3);
        Assert.True(bed.UsedOnlyCodes);
    });

    [Fact]
    public void HazardV09_An_outdated_row_neither_displaces_a_result_nor_repeats_one() => RunWarm(async bed =>
    {
        Action release = await bed.HoldAsync(() => bed.PutAsync(("1", null), ("2", [500, 0]), ("3", [3.5f, 0])));
        await bed.AssertExactAsync(s_origin, 3);
        release();
    });

    [Fact]
    public void HazardV10_A_search_whose_codes_are_freed_reads_the_entries() => RunWarm(async bed =>
    {
        Task<VectorSearchResponse> search = null!;
        Action release = await bed.HoldAsync(() => Task.FromResult(search = bed.SearchAsync(s_origin, 100)));
        await bed.PutAsync(Line(1000, VectorBed.Small.PendingKeysMax + 1));
        await bed.Group.IdleAsync();
        Assert.Equal(0, bed.Memory.UsedBytes);
        release();
        bed.AssertExact(await search, s_origin, 100);
    });

    [Fact]
    public void HazardV10_A_dropped_table_frees_its_codes_and_fails_its_searches() => RunWarm(async bed =>
    {
        Task<VectorSearchResponse> search = null!;
        Action release = await bed.HoldAsync(() => Task.FromResult(search = bed.SearchAsync(s_origin, 1)));
        await bed.Group.Sequencer.SubmitAsync(new DropTableWrite(bed.Group.Definition));
        await bed.Group.Sequencer.SubmitAsync(new DropTableWrite(new() { Id = VectorBed.IndexId, Version = 1 }));
        await bed.Group.IdleAsync();
        Assert.Equal(0, bed.Memory.UsedBytes);
        release();
        Assert.NotNull((await search).Error);
    });

    [Fact]
    public void Codes_that_are_mostly_of_deleted_entries_are_freed() => RunWarm(async bed =>
    {
        foreach ((string Key, float[]?)[] part in Line(1, 80).Chunk(20))
        {
            await bed.PutAsync(part.Select(static one => (one.Key, (float[]?)null)));
            await bed.Group.IdleAsync();
        }

        Assert.Equal(0, bed.Memory.UsedBytes);
    });

    [Fact]
    public void A_small_range_gets_no_codes() => VectorBed.Run(VectorBed.Definition(2), async bed =>
    {
        await bed.PutAsync(Line(1, VectorBed.Small.UncachedEntriesMax));
        await bed.WarmAsync(s_origin);
        Assert.Equal(0, bed.Memory.UsedBytes);
    });

    [Fact]
    public void HazardV12_A_search_stops_at_its_deadline() => RunWarm(async bed =>
    {
        Task<VectorSearchResponse> search = null!;
        Action release = await bed.HoldAsync(() => Task.FromResult(search = bed.SearchAsync(s_origin, 1)));
        await bed.Group.PassAsync(VectorBed.Small.SearchTimeMax);
        release();
        AssertThrottled(await search);
    });

    [Fact]
    public void HazardV12_Equal_scores_are_read_in_pages_and_counted() => RunWarm(async bed =>
    {
        bed.Body = new string('x', VectorBed.Small.PageBytes);
        await bed.PutAsync(Line(1, 40).Select(static one => (one.Key, (float[]?)[1, 0])));
        await bed.Group.IdleAsync();
        int before = bed.Group.Disk.Reads;
        VectorSearchResponse response = await bed.SearchAsync(s_origin, 1);
        bed.AssertExact(response, s_origin, 1);
        Assert.InRange(bed.Group.Disk.Reads - before, 30, 50);
        Assert.InRange((int)response.ScannedBytes / bed.Body.Length, 30, 50);
    });

    [Fact]
    public void HazardV12_Large_results_need_a_share_of_the_memory_budget() => RunWarm(async bed =>
    {
        bed.Body = new string('x', 100_000);
        await bed.PutAsync(Line(1, 10));
        bed.Budget.Take(2 * Limits.RequestMemoryBytesMin);
        await bed.AssertExactAsync(s_origin, 2);
        AssertThrottled(await bed.SearchAsync(s_origin, 10));
        bed.Budget.Return(2 * Limits.RequestMemoryBytesMin);
        await bed.AssertExactAsync(s_origin, 10);
    });

    [Fact]
    public void HazardV13_Only_a_set_that_has_been_idle_is_evicted() => RunWarm(async bed =>
    {
        long used = bed.Memory.UsedBytes;
        async Task AskForMemoryAsync()
        {
            await bed.Group.PassAsync(VectorMemory.IdleTime * 0.6);
            Assert.False(bed.Memory.TryTake(1L << 40, isBuilding: true));
            await bed.Group.IdleAsync();
        }

        await AskForMemoryAsync();
        await bed.AssertExactAsync(s_origin, 1);
        await AskForMemoryAsync();
        Assert.Equal(used, bed.Memory.UsedBytes);
        await AskForMemoryAsync();
        Assert.Equal(0, bed.Memory.UsedBytes);
    });

    private static void AssertThrottled(VectorSearchResponse response)
        => Assert.Equal((true, 0), (ApiErrors.IsThrottling(response.Error.Type), response.Matches.Count));

    /// <summary>Entries whose key is their distance from the origin.</summary>
    private static IEnumerable<(string Key, float[]? Vector)> Line(int first, int count)
        => Enumerable.Range(first, count).Select(static i => ($"{i}", (float[]?)[i, 0]));

    private static void RunWarm(Func<VectorBed, Task> scenario) => VectorBed.Run(VectorBed.Definition(2), async bed =>
    {
        await bed.PutAsync(Line(1, 100));
        await bed.WarmAsync(s_origin);
        await bed.AssertExactAsync(s_origin, 1);
        Assert.True(bed.UsedOnlyCodes);
        await scenario(bed);
    });
}
