using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Server.Security;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Cli.Doctor;

[Trait("Suite", "production")]
public sealed class NextStartTests
{
    [Fact(Explicit = true)]
    public async Task The_doctor_fails_and_the_status_warns_while_a_file_would_prevent_the_start()
    {
        using SecureSite site = new(), other = new();
        Task<(int ExitCode, string Output)> RunAsync(string words) => LabCli.RunInAsync(site.At(""), words.Split(' '));
        async Task<string> FindAsync() => new DoctorReport(await RunAsync("doctor --json --data data"))["next-start"];
        await RunAsync("encryption keygen master.key");
        await File.WriteAllTextAsync(site.At("settings.json"), "{}", TestContext.Current.CancellationToken);
        await using ServerProcess server = await site.StartAsync(
            "--config", site.At("settings.json"), "--master-key", "file:" + site.At("master.key"));
        (string File, string Text, string Reason)[] mistakes =
        [
            ("settings.json", """{ "stop-dealy": 5 }""", "stop-dealy"),
            ("settings.json", """{ "groups": 77 }""", "--groups is 77"),
            ("settings.json", """{ "metrics-token": "/nowhere" }""", "--metrics-token"),
            ("settings.json", """{ "bind": "192.0.2.1" }""", "192.0.2.1"),
            ("settings.json", $$"""{ "dax-port": {{new Uri(server.Admin).Port}} }""", "is in use"),
            ("settings.json", """{ "seed": "/nowhere" }""", "seed"),
            ("certs/tls.crt", "", "PEM format. Copy the cluster's certificate files"),
            ("master.key", "", "master key"),
            ("master.key", new string('a', 64), "master key"),
            ("certs/tls.key", File.ReadAllText(other.At("certs/tls.key")), "tls.key"),
        ];
        Assert.Empty(await FindAsync());

        foreach ((string file, string text, string reason) in mistakes)
        {
            string before = File.ReadAllText(site.At(file));
            File.WriteAllText(site.At(file), text);
            await Eventually.IsSoAsync(reason, async () => (await FindAsync()).Contains(reason));
            Assert.Contains("Do not restart node 1", (await RunAsync("status --data data")).Output);
            Assert.Contains("Do not restart node 1", (await RunAsync("status --check --data data")).Output);
            File.WriteAllText(site.At(file), before);
            await Eventually.IsSoAsync("it is fixed", async () => await FindAsync() == "");
        }

        Assert.DoesNotContain("Do not restart", (await RunAsync("status --data data")).Output);
    }

    [Fact(Explicit = true)]
    public async Task A_key_program_that_is_not_executable_would_prevent_the_start()
    {
        using SecureSite site = new();
        await LabCli.RunInAsync(site.At(""), "encryption", "keygen", "master.key");
        File.WriteAllText(site.At("program"), $"#!/bin/sh\ncat {site.At("master.key")}\n");
        await Shell.MustAsync($"chmod 700 {site.At("program")}");
        await using ServerProcess server = await site.StartAsync("--master-key", "exec:" + site.At("program"));

        await Shell.MustAsync($"chmod 600 {site.At("program")}");

        DoctorReport report = new(await LabCli.RunInAsync(site.At(""), "doctor", "--json", "--data", "data"));
        Assert.Contains("is not executable", report["next-start"]);
    }

    [Fact(Explicit = true)]
    public async Task A_key_from_a_pipe_is_not_read_again()
    {
        using SecureSite site = new();
        await LabCli.RunInAsync(site.At(""), "encryption", "keygen", "master.key");
        await Shell.MustAsync($"mkfifo {site.At("pipe")}");
        Task writing = Shell.MustAsync($"timeout 120 cp {site.At("master.key")} {site.At("pipe")}");
        await using ServerProcess server = await site.StartAsync("--master-key", "file:" + site.At("pipe"));
        await writing;

        new DoctorReport(await LabCli.RunInAsync(site.At(""), "doctor", "--json", "--data", "data"))
            .AssertLacks("next-start files");
    }
}
