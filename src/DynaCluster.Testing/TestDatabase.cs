using System.Diagnostics;
using System.Text.Json.Nodes;

namespace DynaCluster.Testing;

/// <summary>
/// An empty, temporary database for tests, running as a server process on its own ports. The server stops when this
/// object is disposed or the test process ends, even by a crash. Writes are not synced to disk. Several databases can
/// run at once. A reset is much faster than a start, so share one database among the tests of a class.
/// </summary>
public sealed class TestDatabase : IAsyncDisposable
{
    private const int KeptLines = 20;

    private static readonly TimeSpan s_startDuration = TimeSpan.FromMinutes(2); // the first start may fetch the server
    private static readonly TimeSpan s_stopDuration = TimeSpan.FromSeconds(10);

    private readonly Process _process;
    private readonly Queue<string> _said = new();

    private TestDatabase(ProcessStartInfo start)
    {
        _process = new Process { StartInfo = start };
        _process.ErrorDataReceived += (_, line) => Keep(line.Data);
    }

    /// <summary>
    /// The endpoint URL for AWS SDKs, such as http://127.0.0.1:41234. Any credentials and region are accepted.
    /// </summary>
    public string Endpoint { get; private set; } = "";

    /// <summary>The gRPC endpoint for DynaCluster.Client, such as 127.0.0.1:41235.</summary>
    public string Grpc { get; private set; } = "";

    /// <summary>
    /// Starts a database. The server is the first of these that applies: the binary named by the environment variable
    /// DYNACLUSTER_SERVER; the <c>dynacluster</c> tool from a tool manifest in a directory above the tests; or that
    /// tool in this package's version, which the .NET SDK downloads once.
    /// </summary>
    /// <param name="options">Command-line arguments for the server, such as <c>["--region", "eu-west-1"]</c>.</param>
    /// <exception cref="InvalidOperationException">The server did not start. The message includes the end of its
    /// output.</exception>
    public static async Task<TestDatabase> StartAsync(
        IEnumerable<string>? options = null, CancellationToken token = default)
    {
        TestDatabase database = new(ServerProgram.Find(["--ephemeral", .. options ?? []]));
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(s_startDuration);
        try
        {
            await database.ListenAsync(limit.Token);
            return database;
        }
        catch (OperationCanceledException e) when (!token.IsCancellationRequested)
        {
            await database.DisposeAsync();
            throw new InvalidOperationException(
                $"The server did not start within {s_startDuration}:{Environment.NewLine}{database.Said()}", e);
        }
        catch
        {
            await database.DisposeAsync();
            throw;
        }
    }

    /// <summary>Deletes all tables and backups, and applies the server's <c>--seed</c> again.</summary>
    /// <exception cref="InvalidOperationException">The server refused, or could not finish.</exception>
    public Task ResetAsync(CancellationToken token = default) => ResetAsync(keepTables: false, token);

    /// <summary>Deletes all backups, and all tables or only their items. Applies the server's <c>--seed</c> again.
    /// </summary>
    /// <param name="keepTables">Whether the tables stay, including those that a test has created.</param>
    /// <exception cref="InvalidOperationException">The server refused, or could not finish.</exception>
    public async Task ResetAsync(bool keepTables, CancellationToken token = default)
    {
        Uri url = new(Endpoint + (keepTables ? "/reset?keep=tables" : "/reset"));
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        using HttpResponseMessage response = await http.PostAsync(url, null, token);
        if (!response.IsSuccessStatusCode)
        {
            throw new InvalidOperationException(await response.Content.ReadAsStringAsync(token));
        }
    }

    /// <summary>Stops the server and discards its data.</summary>
    public async ValueTask DisposeAsync()
    {
        using Process process = _process;
        if (process.StartInfo.RedirectStandardInput && IsStarted())
        {
            process.StandardInput.Close();
            using CancellationTokenSource limit = new(s_stopDuration, TimeProvider.System);
            try
            {
                await process.WaitForExitAsync(limit.Token);
            }
            catch (OperationCanceledException)
            {
                process.Kill(entireProcessTree: true);
            }
        }
    }

    private async Task ListenAsync(CancellationToken token)
    {
        _process.Start();
        _process.BeginErrorReadLine();
        while (await _process.StandardOutput.ReadLineAsync(token) is { } line)
        {
            // What fetches the server may have its own to say.
            if (line.StartsWith("{\"endpoint\":", StringComparison.Ordinal) && JsonNode.Parse(line) is { } addresses)
            {
                Endpoint = addresses["endpoint"]!.GetValue<string>();
                Grpc = new Uri(addresses["grpc"]!.GetValue<string>()).Authority;
                return;
            }

            Keep(line);
        }

        await _process.WaitForExitAsync(token);
        throw new InvalidOperationException($"{ServerProgram.Describe(_process.StartInfo)} did not start a database "
            + $"(exit code {_process.ExitCode}):{Environment.NewLine}{Said()}");
    }

    private bool IsStarted()
    {
        try
        {
            return _process.Id != 0;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    private void Keep(string? line)
    {
        lock (_said)
        {
            _said.Enqueue(line ?? "");
            if (_said.Count > KeptLines)
            {
                _said.Dequeue();
            }
        }
    }

    private string Said()
    {
        lock (_said)
        {
            return string.Join(Environment.NewLine, _said);
        }
    }
}
