namespace DynaCluster.Protocol.Channels;

/// <summary>The region of a channel's server, for a client that has not specified one. The server's certificate tells
/// it, or else a response header. It is learned once, so no other region gets its signatures. Thread-safe.</summary>
public sealed class ServerRegion
{
    /// <summary>A server names its region in this header whenever it rejects a call before the call begins.</summary>
    public const string Header = "dyna-region";

    private string? _name;

    /// <returns>Null until it has been learned.</returns>
    public string? Name => Volatile.Read(ref _name);

    /// <returns>The region that was learned first.</returns>
    public string Learn(string region) => Interlocked.CompareExchange(ref _name, region, null) ?? region;
}
