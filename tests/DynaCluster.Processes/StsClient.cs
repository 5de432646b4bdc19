using System.Xml.Linq;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Processes;

/// <summary>Calls a server's Security Token Service and its IAM API.</summary>
public static class StsClient
{
    public static Task<AccessCredentials> AssumeRoleAsync(
        string endpoint, AccessCredentials key, string role, params (string Name, string Value)[] more)
        => CallAsync(
            endpoint, key, "AssumeRole",
            [("RoleArn", $"arn:aws:iam::000000000000:role/{role}"), ("RoleSessionName", "test"), .. more]);

    public static Task<AccessCredentials> AssumeWithTokenAsync(string endpoint, string role, string token) => CallAsync(
        endpoint, null, "AssumeRoleWithWebIdentity", ("RoleArn", $"arn:aws:iam::000000000000:role/{role}"),
        ("RoleSessionName", "test"), ("WebIdentityToken", token));

    /// <param name="key">Null for an unsigned request.</param>
    /// <exception cref="HttpRequestException">The request was rejected. The message is the response.</exception>
    public static async Task<AccessCredentials> CallAsync(
        string endpoint, AccessCredentials? key, string action, params (string Name, string Value)[] fields)
    {
        Func<string, string> value =
            await PostAsync(endpoint, key, "sts", [("Action", action), ("Version", "2011-06-15"), .. fields]);
        return new AccessCredentials(value("AccessKeyId"), value("SecretAccessKey")).WithSession(value("SessionToken"));
    }

    /// <returns>Finds the text of an element of the response by its name.</returns>
    /// <inheritdoc cref="CallAsync" path="/exception"/>
    public static Task<Func<string, string>> IamAsync(
        string endpoint, AccessCredentials key, string action, params (string Name, string Value)[] fields)
        => PostAsync(endpoint, key, "iam", [("Action", action), ("Version", "2010-05-08"), .. fields]);

    private static async Task<Func<string, string>> PostAsync(
        string endpoint, AccessCredentials? key, string service, (string Name, string Value)[] fields)
    {
        using HttpClient http =
            key is null ? new() : new(new RequestSigner(key, new SocketsHttpHandler()) { Service = service });
        using FormUrlEncodedContent form = new(fields.Select(static one => KeyValuePair.Create(one.Name, one.Value)));
        using HttpResponseMessage response = await http.PostAsync(endpoint, form);
        string xml = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode
            ? name => XDocument.Parse(xml).Descendants().Single(one => one.Name.LocalName == name).Value
            : throw new HttpRequestException(xml);
    }
}
