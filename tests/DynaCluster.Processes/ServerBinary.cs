using System.Diagnostics;

namespace DynaCluster.Processes;

/// <summary>Where the server lies: the one that was built with these tests, or the one that the variable
/// DYNACLUSTER_SERVER names, such as a released program.</summary>
public static class ServerBinary
{
    /// <summary>The repository's root.</summary>
    public static string Root { get; } = FindRoot();

    public static string Path { get; } =
        Environment.GetEnvironmentVariable("DYNACLUSTER_SERVER") is { Length: > 0 } named
            ? System.IO.Path.GetFullPath(named, Root)
            : System.IO.Path.Combine(
                OutputOf("src/DynaCluster.Server"), OperatingSystem.IsWindows() ? "dynacluster.exe" : "dynacluster");

    /// <summary>The same server as a build that can be told to break a rule (-p:Mutations=true), if it was
    /// built.</summary>
    public static string MutationsPath { get; } = System.IO.Path.Combine(
        Root, "artifacts", "mutations", "bin", "DynaCluster.Server", "Release", "net11.0", "dynacluster");

    /// <summary>How a process with the server in its command is started: without variables of the tests, since the
    /// server refuses those of DYNA_ that it does not know. DYNACLUSTER_MASTER_KEY encrypts every server.</summary>
    public static ProcessStartInfo Start(string[] command)
    {
        ProcessStartInfo start = new(command[0], command[1..]) { WorkingDirectory = System.IO.Path.GetTempPath() };
        string[] names = [.. start.Environment.Keys.Where(n => n.StartsWith("DYNA_", StringComparison.Ordinal))];
        Array.ForEach(names, name => start.Environment.Remove(name));
        if (Environment.GetEnvironmentVariable("DYNACLUSTER_MASTER_KEY") is { Length: > 0 } source)
        {
            start.Environment["DYNA_MASTER_KEY"] = source;
        }

        return start;
    }

    /// <summary>What a project was built to, in the configuration that these tests were built in.</summary>
    /// <param name="project">Its folder, from the root.</param>
    public static string OutputOf(string project)
    {
        // tests/X/bin/<configuration>/<framework>/
        string[] parts = AppContext.BaseDirectory.TrimEnd('/', '\\').Split('/', '\\');
        return System.IO.Path.Combine(Root, project, "bin", parts[^2], parts[^1]);
    }

    private static string FindRoot()
    {
        string? folder = AppContext.BaseDirectory;
        while (folder is not null && !File.Exists(System.IO.Path.Combine(folder, "DynaCluster.sln")))
        {
            folder = System.IO.Path.GetDirectoryName(folder);
        }

        return folder ?? throw new InvalidOperationException("DynaCluster.sln is in no folder above the tests.");
    }
}
