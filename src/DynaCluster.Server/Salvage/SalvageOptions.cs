using DynaCluster.Server.Options;

namespace DynaCluster.Server.Salvage;

/// <summary>The command line of dynacluster salvage. Paths are absolute.</summary>
/// <param name="Server">The options of a server on the first directory, with the output as its archive.</param>
internal sealed record SalvageOptions(IReadOnlyList<string> Folders, ServerOptions Server)
{
    public required string Scratch { get; init; }

    /// <summary>The directory for the file of identities.</summary>
    public required string WorkingFolder { get; init; }

    public string? OutputMasterKey { get; init; }

    public bool IsExport { get; init; }

    public bool IsStaging { get; init; }

    public bool IsPlaintext { get; init; }

    public bool AllowsMissing { get; init; }
}
