using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Processes;

public sealed class RunFolderTests
{
    [Fact(Explicit = true)]
    public async Task A_killed_server_leaves_no_file_in_the_temporary_directory()
    {
        string pattern;
        await using (RunFolder folder = await RunFolder.CreateAsync())
        {
            NodeSetup setup = NodeSetup.In(folder, 0) with
            {
                Server = Path.Combine(ServerBinary.OutputOf("src/DynaCluster.Server"), "dynacluster"),
            };
            using NodeProcess server = NodeProcess.Start(
                setup,
                [
                    "--data", setup.Data, "--port", $"{setup.Port}", "--grpc-port", $"{setup.GrpcPort}",
                    "--node-port", $"{setup.NodePort}", "--admin-port", $"{setup.AdminPort}",
                ]);
            folder.NoteProcess(server.Id);
            pattern = $"*-{server.Id}-{Signals.StartOf(server.Id)}-*";
            await Eventually.IsSoAsync("the server has started", () => Task.FromResult(Directory.Exists(setup.Data)));
            Assert.NotEmpty(Directory.GetFiles(Path.GetTempPath(), pattern));
        }

        Assert.Empty(Directory.GetFiles(Path.GetTempPath(), pattern));
    }
}
