using System.Net;
using System.Text;
using System.Text.Json.Nodes;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>Calls Application Auto Scaling for one target. In a request, ` stands for a quotation mark.</summary>
/// <param name="resource">TABLE or TABLE/index/INDEX.</param>
/// <param name="kind">Read or Write.</param>
internal sealed class ScalingCaller(string endpoint, string resource, string kind = "Write") : IDisposable
{
    private readonly HttpClient _http = new();

    public string ResourceId => $"table/{resource}";

    public string Dimension => $"dynamodb:{(resource.Contains('/') ? "index" : "table")}:{kind}CapacityUnits";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static string Bounds(int min, int max) => $"`MinCapacity`:{min},`MaxCapacity`:{max}";

    public static string Schedule(string name, string expression, string bounds = "`MinCapacity`:50")
        => $"`ScheduledActionName`:`{name}`,`Schedule`:`{expression}`,`ScalableTargetAction`:{{{bounds}}}";

    public static JsonNode Parse(string json) => JsonNode.Parse(json.Replace('`', '"'))!;

    /// <summary>Checks the members that the expectation has, and ignores the others.</summary>
    public static void AssertHas(string members, JsonNode? actual) => Assert.True(
        Parse($"{{{members}}}").AsObject().All(member => JsonNode.DeepEquals(member.Value, actual?[member.Key])),
        $"Expected {members} in {actual?.ToJsonString()}");

    public string Policy(string name, int percent = 70) => $$"""
        `PolicyName`:`{{name}}`,`PolicyType`:`TargetTrackingScaling`,`TargetTrackingScalingPolicyConfiguration`:{
          `TargetValue`:{{percent}},`ScaleInCooldown`:60,`DisableScaleIn`:false,
          `PredefinedMetricSpecification`:{`PredefinedMetricType`:`DynamoDB{{kind}}CapacityUtilization`} }
        """;

    /// <summary>The members that name the target, with further members that add to them or replace them.</summary>
    public JsonObject Request(string members = "")
    {
        JsonObject request = Parse($"{{{members}}}").AsObject();
        request.TryAdd("ServiceNamespace", "dynamodb");
        request.TryAdd(nameof(ResourceId), ResourceId);
        request.TryAdd("ScalableDimension", Dimension);
        return request;
    }

    public async Task<(HttpStatusCode Status, string Text)> SendAsync(string operation, string body)
    {
        using StringContent content = new(body, Encoding.UTF8, "application/x-amz-json-1.1");
        content.Headers.Add("X-Amz-Target", $"AnyScaleFrontendService.{operation}");
        content.Headers.ContentType!.CharSet = null;
        using HttpRequestMessage request = new(HttpMethod.Post, endpoint) { Content = content };
        request.Headers.TryAddWithoutValidation(
            "Authorization",
            "AWS4-HMAC-SHA256 Credential=any/20260101/local/application-autoscaling/aws4_request, "
            + "SignedHeaders=host, Signature=0");
        using HttpResponseMessage response = await _http.SendAsync(request, Token);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Token));
    }

    public async Task<JsonNode> CallAsync(string operation, string members = "")
    {
        (HttpStatusCode status, string text) = await SendAsync(operation, Request(members).ToJsonString());
        Assert.True(status == HttpStatusCode.OK, $"{operation} {members}: {text}");
        return JsonNode.Parse(text)!;
    }

    /// <returns>The response.</returns>
    public async Task<string> FailsAsync(string error, string operation, string members = "")
    {
        (HttpStatusCode status, string text) = await SendAsync(operation, Request(members).ToJsonString());
        Assert.True(status == HttpStatusCode.BadRequest && text.Contains(error), $"{operation} {members}: {text}");
        return text;
    }

    /// <returns>The target's ARN.</returns>
    public async Task<string> RegisterAsync(int min = 1, int max = 100)
        => (string)(await CallAsync("RegisterScalableTarget", Bounds(min, max)))["ScalableTargetARN"]!;

    /// <param name="list">ScalableTargets, ScalingPolicies, ScheduledActions or ScalingActivities.</param>
    public async Task<JsonArray> DescribeAsync(string list, string members = "")
        => (await CallAsync($"Describe{list}", members))[list]!.AsArray();

    public void Dispose() => _http.Dispose();
}
