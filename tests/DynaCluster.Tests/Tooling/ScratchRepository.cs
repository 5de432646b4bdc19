using DynaCluster.Processes;
using DynaCluster.Tests.Architecture;

namespace DynaCluster.Tests.Tooling;

/// <summary>A temporary git repository with copies of some of this repository's scripts.</summary>
internal sealed class ScratchRepository : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public ScratchRepository(params string[] files)
    {
        RequireScripts();
        foreach (string file in files)
        {
            File.Copy(Path.Combine(Repository.Instance.Root, file), Prepare(file));
        }

        Write(".gitignore", "artifacts/\n");
    }

    public static void RequireScripts()
        => Assert.SkipUnless(OperatingSystem.IsLinux() && Shell.Has("git"), "needs Linux and git");

    public void Write(string file, string text) => File.WriteAllText(Prepare(file), text);

    public async Task CommitAsync()
    {
        (int exitCode, string output) = await RunAsync(
            "git init -q && git add -A && git -c user.name=test -c user.email=test@localhost "
            + "-c commit.gpgsign=false commit -qm test");
        Assert.True(exitCode == 0, output);
    }

    public Task<(int ExitCode, string Output)> RunAsync(string line)
        => Shell.RunAsync($"cd '{_folder.Path}' && {{ {line}; }} 2>&1");

    public void Dispose() => _folder.Dispose();

    private string Prepare(string file)
    {
        string path = Path.Combine(_folder.Path, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!); // the path is below the folder
        return path;
    }
}
