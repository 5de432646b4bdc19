using System.Security.Cryptography;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Model.Encryption;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Encryption;

/// <summary>A temporary directory with master keys, and what the tests of encryption ask of a server.</summary>
internal sealed class EncryptedSite : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, ulong> _ids = [];

    public string Data => At("data");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static AdminClient Operate(ServerProcess server) => new(new Uri(server.Grpc).Authority);

    /// <summary>Waits until the status satisfies a condition.</summary>
    public static async Task<EncryptionStatusResponse> UntilAsync(
        AdminClient admin, Func<EncryptionStatusResponse, bool> isSo)
    {
        EncryptionStatusResponse status = new();
        await Eventually.IsSoAsync("the status of encryption is as expected", async ()
            => isSo(status = await admin.EncryptionStatusAsync(Token)) ? null : status.ToString());
        return status;
    }

    public string At(string name) => Path.Combine(_folder.Path, name);

    /// <summary>The options for master keys with these names, each of which is created when it is first used.</summary>
    public string[] Keys(params string[] names)
    {
        foreach (string name in names.Where(name => !_ids.ContainsKey(name)))
        {
            byte[] key = RandomNumberGenerator.GetBytes(32);
            File.WriteAllText(At(name), Convert.ToHexString(key));
            _ids[name] = MasterKeys.IdOf(key);
        }

        return [.. names.SelectMany(name => (string[])["--master-key", "file:" + At(name)])];
    }

    public ulong IdOf(string name) => _ids[name];

    public Task<ServerProcess> StartAsync(params string[] options) => ServerProcess.StartAsync(
        Data, ["--groups", "2", "--disk-reserve", "0", "--journal-interval", "200ms", .. options]);

    public async Task<(int Code, string Output, string Errors)> DynaAsync(params string[] words)
    {
        using DynaProcess dyna = new(_folder.Path, words);
        return await dyna.EndAsync();
    }

    public void Dispose() => _folder.Dispose();
}
