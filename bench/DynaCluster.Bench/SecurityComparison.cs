using DynaCluster.Cli.Security;
using DynaCluster.Processes;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Bench;

/// <summary>CPU for each GetItem of a server that checks nothing, of one that checks the same signed requests, and of
/// one that does so by TLS. It also relates the cost of evaluating a policy to that.</summary>
internal static class SecurityComparison
{
    private const double SignatureBar = 1.15;
    private const double PlainPolicyBar = 0.01;
    private const double ConditionalPolicyBar = 0.05;
    private const int Keys = 20_000;
    private const int ItemBytes = 1024;

    public static async Task<bool> RunAsync(int rounds, int seconds)
    {
        using TemporaryFolder folder = new();
        new CertificateFolder(folder.Path, TimeProvider.System).Create("us-east-1", ["127.0.0.1"], days: 1);
        AccessCredentials key = AccessCredentials.Create();
        string keyFile = Path.Combine(folder.Path, "key");
        await File.WriteAllTextAsync(keyFile, CredentialsFile.Format(key, "us-east-1"));
        string[] auth = ["--auth", "on", "--first-key", keyFile];
        await using Target open = await Target.StartOursAsync(), signed = await Target.StartOursAsync(auth),
            tls = await Target.StartOursAsync([.. auth, "--certs", folder.Path, "--insecure"]);
        Target[] targets = [open, signed, tls];
        foreach (Target target in targets)
        {
            string clear = target.Endpoint.Replace("https", "http", StringComparison.Ordinal);
            await Dataset.LoadItemsAsync(new Target("ours", [clear], [], () => default) { Key = key }, Keys, ItemBytes);
        }

        Workload load = new("get", Connections: 64) { RequestFile = Path.Combine(folder.Path, "requests") };
        string RequestsOf(AccessCredentials signer)
            => string.Concat(Enumerable.Range(0, load.Pool).Select(n => RequestOf(signer, n * Keys / load.Pool)));
        List<double[]> all = [];
        for (int round = 0; round <= rounds; round++)
        {
            await File.WriteAllTextAsync(load.RequestFile, RequestsOf(key));
            double[] cpu = new double[targets.Length];
            foreach (int at in Enumerable.Range(round, targets.Length).Select(turn => turn % targets.Length))
            {
                cpu[at] = (await Wrk.RunAsync(targets[at], load, seconds)).CpuMicroseconds;
            }

            Console.WriteLine($"{(round == 0 ? "warm-up" : $"round {round}")}: no authentication {cpu[0]:F1} µs, "
                + $"signatures {cpu[1]:F1} µs, signatures and TLS {cpu[2]:F1} µs");
            all.Add(cpu);
        }

        double Median(int at) => all.Skip(1).Select(cpu => cpu[at] / cpu[at - 1]).Order().ElementAt(rounds / 2);
        Console.WriteLine($"signature: {Median(1):F3} x the CPU (target {SignatureBar}); TLS: {Median(2):F3} x that");
        double get = all.Skip(1).Select(static cpu => cpu[1]).Order().ElementAt(rounds / 2);
        (double plain, double conditional) = (PolicyCost.Measure(false), PolicyCost.Measure(true));
        Console.WriteLine($"policy without conditions: {plain * 1000:F0} ns, {plain / get:P2} of a signed GetItem "
            + $"(target {PlainPolicyBar:P0}); with conditions: {conditional * 1000:F0} ns, {conditional / get:P2} "
            + $"(target {ConditionalPolicyBar:P0})");
        return await WebIdentityCost.RunAsync(signed, key, RequestsOf, rounds, seconds)
            && Median(1) <= SignatureBar && plain / get <= PlainPolicyBar && conditional / get <= ConditionalPolicyBar;
    }

    private static string RequestOf(AccessCredentials key, int n) => Wrk.SignedRequest(
        key, "GetItem", "{\"TableName\":\"items\",\"Key\":{\"pk\":{\"S\":\"" + Dataset.Key(n) + "\"}}}");
}
