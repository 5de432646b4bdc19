using System.Buffers;
using System.Text;
using System.Text.Json;
using DynaCluster.Model;
using DynaCluster.Protocol.Security;
using DynaCluster.Server.Options;

namespace DynaCluster.Server.Composition;

/// <summary>The start-up banner for new users, with a ready-to-run command that creates a table.</summary>
public static class Banner
{
    /// <summary>Certificates are for the name that others know; else a wildcard address is shown as loopback.</summary>
    /// <param name="endpoint">As it listens.</param>
    public static string Reachable(string endpoint, ServerOptions options)
        => options.Security.Certs is not null
            ? new UriBuilder(endpoint) { Host = options.Host }.Uri.GetLeftPart(UriPartial.Authority)
            : endpoint.Replace("//0.0.0.0:", "//127.0.0.1:", StringComparison.Ordinal)
                .Replace("//[::]:", "//127.0.0.1:", StringComparison.Ordinal);

    public static string FirstTable(string endpoint, ServerOptions options, bool asksForCredentials)
    {
        string credentials = asksForCredentials
            ? "AWS_SHARED_CREDENTIALS_FILE=" + ShellWord.Of(Path.Combine(options.Data, OperatorFile.FileName))
            : "AWS_ACCESS_KEY_ID=local AWS_SECRET_ACCESS_KEY=local";
        if (options.Security is { Certs: { } certs, PublicCerts: null })
        {
            credentials += " AWS_CA_BUNDLE=" + ShellWord.Of(Path.Combine(certs, CertificateFiles.AuthorityName));
        }

        return $"{credentials} AWS_DEFAULT_REGION={options.Region} "
            + $"aws dynamodb create-table --endpoint-url {Reachable(endpoint, options)} --table-name first "
            + "--attribute-definitions AttributeName=pk,AttributeType=S "
            + "--key-schema AttributeName=pk,KeyType=HASH --billing-mode PAY_PER_REQUEST";
    }

    /// <summary>For the program that started an ephemeral server.</summary>
    public static string Addresses(string endpoint, string grpc, string? dax)
    {
        ArrayBufferWriter<byte> line = new();
        using (Utf8JsonWriter json = new(line))
        {
            json.WriteStartObject();
            json.WriteString("endpoint", endpoint);
            json.WriteString("grpc", grpc);
            if (dax is not null)
            {
                json.WriteString("dax", dax);
            }

            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(line.WrittenSpan);
    }

    /// <summary>The welcome on a terminal.</summary>
    public static string Terminal(string endpoint, string grpc, string admin, ServerOptions options, string firstTable)
        => $"""

            {(options.HasConsole ? $"Open {Reachable(endpoint, options)} in a browser. " : "")}DynaCluster is ready.

              DynamoDB   {endpoint}
              gRPC       {grpc}  (DynaCluster.Client, dyna)
              Admin      {admin}  (/metrics, /healthz, /readyz)
              Data       {options.Data}

            To create a first table, run:

              {firstTable}

            Press Ctrl+C to stop the server.

            """;
}
