using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Server.Salvage;

/// <summary>A working directory in which salvages run, and new servers restore their output.</summary>
internal sealed class SalvageSite : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public string Path => _folder.Path;

    /// <summary>The data directory of the server that restores a salvage.</summary>
    public static string NewServerOf(string report) => "new-" + Regex.Match(report, @"(\w+) --all").Groups[1].Value;

    public static async Task<List<Dictionary<string, AttributeValue>>> ScanAsync(
        AmazonDynamoDBClient client, string table)
        => await client.Paginators.Scan(new ScanRequest(table) { ConsistentRead = true }).Responses
            .SelectMany(static page => page.Items ?? []).ToListAsync(TestContext.Current.CancellationToken);

    /// <summary>The names, modification times and contents of all files and directories below these.</summary>
    public static string[] Fingerprint(IEnumerable<string> folders) =>
    [
        .. folders.SelectMany(static one => new DirectoryInfo(one).GetFileSystemInfos("*", SearchOption.AllDirectories))
            .Select(static entry => $"{entry.FullName} {entry.LastWriteTimeUtc.Ticks} " + (
                entry is FileInfo { Name: not ("ballast" or "dynacluster.lock" or "lock") }
                    ? Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(entry.FullName)))
                    : ""))
            .Order(StringComparer.Ordinal),
    ];

    public string At(string name) => System.IO.Path.Combine(Path, name);

    /// <returns>The value for --master-key.</returns>
    public string CreateKey(string name)
    {
        File.WriteAllText(At(name), RandomNumberGenerator.GetHexString(64));
        return $"file:{At(name)}";
    }

    /// <summary>Also checks that the input is unchanged, and that no scratch file is left.</summary>
    public async Task<string> SalvageAsync(string[] folders, string options, int exitCode = 0)
    {
        string[] before = Fingerprint(folders);
        string scratch = Directory.CreateDirectory(At("scratch")).FullName;
        (int code, string output) = await Shell.RunAsync(
            $"cd {Path} && {ServerBinary.Path} salvage {options} --scratch scratch "
            + string.Concat(folders.Select(static folder => $" --data {folder}")));
        TestContext.Current.TestOutputHelper?.WriteLine(output);
        Assert.True(code == exitCode, $"{options}: {code} {output}");
        Assert.Equal(before, Fingerprint(folders));
        Assert.Empty(Directory.GetFileSystemEntries(scratch));
        return output;
    }

    /// <summary>Runs dyna with the root key of a server in this directory.</summary>
    public async Task<string> DynaAsync(string server, string command, int exitCode = 0)
    {
        (int code, string output) = await LabCli.RunInAsync(Path, ["--data", server, .. command.Split(' ')]);
        Assert.True(code == exitCode, $"{command}: {code} {output}");
        return output;
    }

    /// <summary>Starts a new server on the directory "archive", and runs the commands that a report lists.</summary>
    public async Task<ServerProcess> RestoreAsync(string report, params string[] options)
    {
        string name = NewServerOf(report);
        ServerProcess server = await ServerProcess.StartAsync(At(name), ["--archive", At("archive"), .. options]);
        try
        {
            foreach (Match step in Regex.Matches(report, "Run: dyna (.*)"))
            {
                await DynaAsync(name, step.Groups[1].Value);
            }

            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public void Dispose() => _folder.Dispose();
}
