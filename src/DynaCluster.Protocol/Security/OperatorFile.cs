namespace DynaCluster.Protocol.Security;

/// <summary>
/// The file DATA/operator, in credentials file format. It lets anyone who can read a node's data directory act as the
/// account's root user on that node, until the node restarts.
/// </summary>
/// <param name="Endpoint">The node's gRPC endpoint (host:port), as reached from the same machine.</param>
/// <param name="AuthorityFile">The CA file, or null if the endpoint uses plaintext.</param>
public sealed record OperatorFile(AccessCredentials Credentials, string Region, string Endpoint, string? AuthorityFile)
{
    public const string FileName = "operator";

    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a valid operator file.</exception>
    public static OperatorFile Read(string folder)
    {
        string path = Path.Combine(folder, FileName);
        CredentialsFile file = CredentialsFile.Read(path);
        return (file.Credentials, file["region"], file["grpc_endpoint"]) is ({ } key, { } region, { } endpoint)
            ? new OperatorFile(key, region, endpoint, file["grpc_authority"])
            : throw new InvalidDataException($"{path} is damaged. Restart the server to recreate it.");
    }

    public string Format()
        => CredentialsFile.Format(Credentials, Region)
            + $"grpc_endpoint = {Endpoint}\ngrpc_authority = {AuthorityFile}\n";
}
