using System.Net;

namespace DynaCluster.Server.Options;

/// <summary>The server that --health checks.</summary>
/// <param name="Address">Where to ask unless the data directory names another address.</param>
/// <param name="Data">Null if a port identifies the server.</param>
/// <param name="IsDataNamed">The command line names the directory, so only its server is checked.</param>
/// <param name="IsDataGuessed">The image's health check does not see the server's arguments, so the directory may be
/// that of an earlier container.</param>
public sealed record HealthTarget(IPEndPoint Address, string? Data, bool IsDataNamed, bool IsDataGuessed);
