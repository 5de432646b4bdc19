using System.Net;
using DynaCluster.Protocol.Channels;
using DynaCluster.Server.Options;

namespace DynaCluster.Server.Composition;

/// <summary>
/// Checks whether a server on this machine is serving requests. Containers and other supervisors can run it as a health
/// check command, without curl.
/// </summary>
internal static class HealthQuestion
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    /// <returns>The exit code. The answer is printed.</returns>
    public static async Task<int> AskAsync(HealthTarget target)
    {
        AdminAddress? own = target.Data is { } data ? AdminAddress.Find(data) : null;
        string? named = target.IsDataNamed ? target.Data : null;

        // A server writes its address file before it listens, so without one, no id can match.
        string? process = own?.Process ?? (named is not null && AdminAddress.IsMissing(named) ? "" : null);
        (bool? isReady, string text) = named is not null && !Directory.Exists(named)
            ? (false, $"No server is running in {named}, because that directory does not exist.")
            : await AskAsync(own?.EndPoint ?? target.Address, process, target.Data);
        if (isReady is null && own is not null && target.IsDataGuessed)
        {
            (isReady, text) = await AskAsync(target.Address, process: null, data: null);
        }

        Console.Out.WriteLine(isReady is null && own is null && named is null
            ? $"{text}{Environment.NewLine}To check another server, add its --port or --data."
            : text);
        return isReady == true ? ExitCodes.Clean : ExitCodes.NotReady;
    }

    /// <param name="process">The id of the server of the directory, or empty if it has none. Null for
    /// whichever server has the port.</param>
    /// <returns>A null result if that server does not respond.</returns>
    private static async Task<(bool? IsReady, string Text)> AskAsync(IPEndPoint address, string? process, string? data)
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = s_patience };
        try
        {
            using HttpResponseMessage answer = await http.GetAsync(new Uri($"http://{address}/readyz"));
            answer.Headers.TryGetValues(AdminAddress.HeaderName, out IEnumerable<string>? ids);
            return process is null || process == (ids?.First() ?? "")
                ? (answer.IsSuccessStatusCode, (await answer.Content.ReadAsStringAsync()).TrimEnd())
                : (null, $"No server is running in {data}. Another process has its port {address.Port}.");
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            string server = process is null ? "The server" : $"The server in {data}";
            return (null, $"{server} did not respond on port {address.Port}: {e.Message}");
        }
    }
}
