using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using DynaCluster.Bench.Clusters;
using DynaCluster.Processes;

namespace DynaCluster.Bench;

/// <summary>From the start of an empty database for tests to its first answer: ours, dynalite, and moto's server where
/// it is installed, in turns. Also measures a reset.</summary>
internal static class StartComparison
{
    private const int Resets = 200;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(5);

    public static async Task<bool> RunAsync(int rounds)
    {
        string dynalite = await Target.FindDynaliteAsync();
        Dictionary<string, Func<int, ProcessStartInfo>> others = new()
        {
            ["dynalite"] = port => new ProcessStartInfo("node", [dynalite, "--port", Text(port)]),
            ["moto"] = static port => new ProcessStartInfo("moto_server", ["--port", Text(port)]),
        };
        if (!IsInstalled("moto_server"))
        {
            Console.WriteLine("skipped: moto's server (pip install 'moto[server]')");
            others.Remove("moto");
        }

        Dictionary<string, List<double>> times = others.Keys.Append("DynaCluster").ToDictionary(
            static name => name, static _ => new List<double>());
        for (int round = 0; round <= rounds; round++)
        {
            foreach ((string name, Func<int, ProcessStartInfo> start) in others)
            {
                times[name].Add(await MeasureAsync(start));
            }

            times["DynaCluster"].Add(await MeasureOursAsync(resets: null));
        }

        Dictionary<string, double> medians = times.ToDictionary(
            static one => one.Key,
            static one => ClusterComparison.Median(one.Value.Skip(1))); // the first one reads from the disk
        string all = string.Join(", ", medians.Select(static one => FormattableString.Invariant(
            $"{one.Key} {one.Value * 1000:F0} ms")));
        double ratio = medians["DynaCluster"] / others.Keys.Min(name => medians[name]);
        List<double> resets = [];
        await MeasureOursAsync(resets, "--seed", Path.GetFullPath("samples/seed"));
        double reset = ClusterComparison.Median(resets), share = reset / medians["DynaCluster"];
        return Footprint.Judge(
                ratio <= 1.2,
                $"first response of an empty database: {all}; {ratio:F2} x the fastest other server (target 1.2)")
            & Footprint.Judge(share <= 0.2, $"reset: {reset * 1000:F1} ms; {share:F2} x a start (target 0.2)");
    }

    private static async Task<double> MeasureOursAsync(List<double>? resets, params string[] options)
    {
        long begin = Stopwatch.GetTimestamp();
        ProcessStartInfo start = ServerBinary.Start([ServerBinary.Path, "--ephemeral", .. options]);
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        using Process process = Process.Start(start)!; // or throws
        process.BeginErrorReadLine();
        string line = await process.StandardOutput.ReadLineAsync() ?? "";
        string endpoint = JsonNode.Parse(line)!["endpoint"]!.GetValue<string>();
        await AnswerAsync(endpoint);
        double seconds = Stopwatch.GetElapsedTime(begin).TotalSeconds;
        using HttpClient http = new();
        while (resets?.Count < Resets)
        {
            begin = Stopwatch.GetTimestamp();
            using HttpResponseMessage response = await http.PostAsync(new Uri(endpoint + "/reset"), null);
            response.EnsureSuccessStatusCode();
            resets.Add(Stopwatch.GetElapsedTime(begin).TotalSeconds);
        }

        process.StandardInput.Close();
        await process.WaitForExitAsync();
        return seconds;
    }

    private static async Task<double> MeasureAsync(Func<int, ProcessStartInfo> command)
    {
        int port = FreePorts.Take();
        ProcessStartInfo start = command(port);
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        long begin = Stopwatch.GetTimestamp();
        using Process process = Process.Start(start)!; // or throws
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        await AnswerAsync($"http://127.0.0.1:{port}");
        double seconds = Stopwatch.GetElapsedTime(begin).TotalSeconds;
        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
        return seconds;
    }

    private static async Task AnswerAsync(string endpoint)
    {
        using HttpClient http = new();
        Target target = new("", [endpoint], [], static () => default);
        while (true)
        {
            try
            {
                await Dataset.CallAsync(http, target, "ListTables", "{}");
                return;
            }
            catch (HttpRequestException)
            {
                await Task.Delay(s_pause);
            }
        }
    }

    private static bool IsInstalled(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, program)));

    private static string Text(int port) => port.ToString(CultureInfo.InvariantCulture);
}
