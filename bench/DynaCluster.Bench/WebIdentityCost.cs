using DynaCluster.Client.Admin;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Bench;

/// <summary>The CPU time of AssumeRoleWithWebIdentity, and of GetItem in its session compared with a session from
/// AssumeRole.</summary>
internal static class WebIdentityCost
{
    private const double ExchangeMicrosecondsMax = 1000;
    private const double GetRatioMax = 1.05;
    private const string Tenant = "tenant-0123456789";

    /// <param name="target">Requires authentication, and has the table of <paramref name="requestsOf"/>.</param>
    /// <param name="requestsOf">The content of a request file with GetItem requests that a key has signed.</param>
    public static async Task<bool> RunAsync(
        Target target, AccessCredentials admin, Func<AccessCredentials, string> requestsOf, int rounds, int seconds)
    {
        using TemporaryFolder folder = new();
        using TestIssuer issuer = new("issuer.example");
        await CreateRolesAsync(target, admin, issuer);
        Workload load = new("get", Connections: 64) { RequestFile = Path.Combine(folder.Path, "requests") };
        async Task<double> CpuAsync(string requests)
        {
            await File.WriteAllTextAsync(load.RequestFile, requests);
            return (await Wrk.RunAsync(target, load, seconds)).CpuMicroseconds;
        }

        List<(double Exchange, double Get, double Ratio)> all = [];
        for (int round = 0; round < rounds; round++)
        {
            string token = issuer.Sign(issuer.Claims(TimeProvider.System.GetUtcNow()));
            AccessCredentials[] sessions =
            [
                await StsClient.AssumeRoleAsync(target.Endpoint, admin, "assumed"),
                await StsClient.AssumeWithTokenAsync(target.Endpoint, "federated", token),
            ];
            double[] cpu = new double[2];
            foreach (int at in (int[])[round % 2, 1 - (round % 2)])
            {
                cpu[at] = await CpuAsync(requestsOf(sessions[at]));
            }

            all.Add((await CpuAsync(ExchangeOf(token)), cpu[0], cpu[1] / cpu[0]));
        }

        double Median(IEnumerable<double> values) => values.Order().ElementAt(rounds / 2);
        double exchange = Median(all.Select(static one => one.Exchange));
        double added = PolicyCost.Measure(
                true, new() { WebIdentity = new() { Provider = issuer.Name, Subject = Tenant } }, $"{issuer.Name}:sub")
            - PolicyCost.Measure(true, new() { Tags = { ["tenant"] = Tenant } }, "aws:PrincipalTag/tenant");
        double ratio = 1 + (added / Median(all.Select(static one => one.Get)));
        Console.WriteLine($"web identity: {exchange:F0} µs per exchange (target {ExchangeMicrosecondsMax}); GetItem "
            + $"{Median(all.Select(static one => one.Ratio)):F3} x an AssumeRole session under load, and {ratio:F3} x "
            + $"by the time of its authorization with LeadingKeys (target {GetRatioMax})");
        return exchange < ExchangeMicrosecondsMax && ratio <= GetRatioMax;
    }

    private static string ExchangeOf(string token)
    {
        string body = "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=test&"
            + $"RoleArn=arn:aws:iam::000000000000:role/federated&WebIdentityToken={token}";
        return "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-www-form-urlencoded\r\n"
            + $"Content-Length: {body.Length}\r\n\r\n{body}\0";
    }

    private static async Task CreateRolesAsync(Target target, AccessCredentials admin, TestIssuer issuer)
    {
        const string account =
            """{"Statement":{"Effect":"Allow","Action":"sts:*","Principal":{"AWS":"000000000000"}}}""";
        AccessRecord role = new() { Kind = AccessKind.Role, Policies = { "AmazonDynamoDBReadOnlyAccess" } };
        AccessRecord provider = new() { Kind = AccessKind.Provider, Name = issuer.Name, SigningKeys = issuer.KeySet };
        using AdminClient client = new(new Uri(target.Grpc).Authority, new() { Credentials = admin });
        foreach (AccessRecord record in (AccessRecord[])
        [
            new(provider) { Audiences = { TestIssuer.Audience } }, new(role) { Name = "assumed", Document = account },
            new(role) { Name = "federated", Document = issuer.Trust() },
        ])
        {
            await client.ChangeAccessAsync(new() { Action = AccessAction.Create, Record = record }, default);
        }
    }
}
