using System.Xml.Linq;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Processes;

/// <summary>Asks a server's Security Token Service for temporary credentials.</summary>
public static class StsClient
{
    public static Task<AccessCredentials> AssumeRoleAsync(
        string endpoint, AccessCredentials key, string role, params (string Name, string Value)[] more)
        => CallAsync(
            endpoint, key, "AssumeRole",
            [("RoleArn", $"arn:aws:iam::000000000000:role/{role}"), ("RoleSessionName", "test"), .. more]);

    /// <exception cref="HttpRequestException">The request was rejected. The message is the response.</exception>
    public static async Task<AccessCredentials> CallAsync(
        string endpoint, AccessCredentials key, string action, params (string Name, string Value)[] fields)
    {
        using HttpClient http = new(new RequestSigner(key, new SocketsHttpHandler()) { Service = "sts" });
        using FormUrlEncodedContent form = new(fields.Concat([("Action", action), ("Version", "2011-06-15")])
            .Select(static field => KeyValuePair.Create(field.Item1, field.Item2)));
        using HttpResponseMessage response = await http.PostAsync(endpoint, form);
        string xml = await response.Content.ReadAsStringAsync();
        string Value(string name) => XDocument.Parse(xml).Descendants().Single(one => one.Name.LocalName == name).Value;
        return response.IsSuccessStatusCode
            ? new AccessCredentials(Value("AccessKeyId"), Value("SecretAccessKey")).WithSession(Value("SessionToken"))
            : throw new HttpRequestException(xml);
    }
}
