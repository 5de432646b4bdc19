using DynaCluster.Processes;

namespace DynaCluster.Conformance.Tests.Http;

/// <summary>A server of this build with --strict-validation.</summary>
public sealed class StrictServer : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();

    public ServerProcess Process { get; private set; } = null!; // started before the first test

    public async ValueTask InitializeAsync() => Process = await ServerProcess.StartAsync(
        _folder.Path, ["--groups", "4", "--disk-reserve", "0", "--strict-validation"]);

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        _folder.Dispose();
    }
}
