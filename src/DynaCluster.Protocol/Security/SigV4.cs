using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace DynaCluster.Protocol.Security;

/// <summary>Constants and functions shared by the signers and verifiers of AWS Signature Version 4.</summary>
public static class SigV4
{
    public const string Algorithm = "AWS4-HMAC-SHA256";
    public const string Terminator = "aws4_request";
    public const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    public const int DayLength = 8;

    /// <summary>The service that gRPC calls are signed for.</summary>
    public const string CallService = "dynacluster";

    /// <summary>Stands for the hash of a gRPC call's messages, which only the connection protects.</summary>
    public const string UnsignedPayload = "UNSIGNED-PAYLOAD";

    public static string TimeOf(DateTimeOffset time)
        => time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    /// <param name="scope">day/region/service/aws4_request.</param>
    public static byte[] DeriveKey(string secret, string scope) => scope.Split('/').Aggregate(
        Encoding.UTF8.GetBytes("AWS4" + secret),
        static (key, part) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(part)));

    /// <summary>The Authorization header of a POST without a query.</summary>
    /// <param name="scope">region/service.</param>
    /// <param name="path">A path that needs no escaping.</param>
    /// <param name="headers">Lowercase names in ascending order, including x-amz-date.</param>
    /// <param name="payload">SHA-256 of the body in hex, or <see cref="UnsignedPayload"/>.</param>
    public static string Authorize(
        AccessCredentials credentials, string scope, string path, (string Name, string Value)[] headers, string payload)
    {
        string time = headers.First(static header => header.Name == "x-amz-date").Value;
        string names = string.Join(';', headers.Select(static header => header.Name));
        string lines = string.Concat(headers.Select(static header => $"{header.Name}:{header.Value}\n"));
        byte[] request = SHA256.HashData(Encoding.UTF8.GetBytes($"POST\n{path}\n\n{lines}\n{names}\n{payload}"));
        scope = $"{time[..DayLength]}/{scope}/{Terminator}";
        byte[] signature = HMACSHA256.HashData(
            DeriveKey(credentials.Secret, scope),
            Encoding.UTF8.GetBytes($"{Algorithm}\n{time}\n{scope}\n{Convert.ToHexStringLower(request)}"));
        return $"{Algorithm} Credential={credentials.KeyId}/{scope}, SignedHeaders={names}, "
            + $"Signature={Convert.ToHexStringLower(signature)}";
    }
}
