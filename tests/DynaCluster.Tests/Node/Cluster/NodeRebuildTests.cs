using DynaCluster.Node.Cluster;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Node.Cluster;

public sealed class NodeRebuildTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("dynacluster-rebuild-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_interrupted_rebuild_continues_and_never_touches_the_new_node(bool deletes)
    {
        NodeIdentity old = new(Guid.Empty, 2, new Guid(1, 0, 0, new byte[8]), 1);
        old.Save(_folder);
        Directory.CreateDirectory(At("set-aside/old/raftlog")); // the first move is done
        Directory.CreateDirectory(At("groups/0"));
        NodeRebuild.Save(
            _folder,
            new RebuildPlan { Incarnation = ClusterClient.NameOf(old.Incarnation), KeptAs = "old", Deletes = deletes });

        Assert.NotNull(NodeRebuild.Begin(_folder));
        Assert.Null(NodeIdentity.Find(_folder));
        Assert.Equal(deletes ? null : old, NodeIdentity.Find(At("set-aside/old")));
        Assert.Equal(!deletes, Directory.Exists(At("set-aside/old/groups/0")));

        NodeIdentity joined = old with { Node = 4, Incarnation = Guid.Empty };
        joined.Save(_folder);
        Directory.CreateDirectory(At("groups/1"));
        Assert.NotNull(NodeRebuild.Begin(_folder));
        Assert.Equal(joined, NodeIdentity.Find(_folder));
        Assert.True(Directory.Exists(At("groups/1")));
    }

    [Fact]
    public void A_flipped_bit_in_the_run_record_is_noticed()
    {
        StoredRuns runs = new() { Site = "production" };
        RunsFile.Save(_folder, runs);
        Assert.Equal(runs, RunsFile.Load(_folder));
        byte[] content = File.ReadAllBytes(At(RunsFile.FileName));
        content[^1] ^= 1;
        File.WriteAllBytes(At(RunsFile.FileName), content);
        Assert.Null(RunsFile.Load(_folder));
    }

    private string At(string name) => Path.Combine(_folder, name);
}
