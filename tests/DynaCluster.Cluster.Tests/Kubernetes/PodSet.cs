using System.Collections.Concurrent;
using System.Net;
using System.Runtime.Versioning;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Server.Security;
using DynaCluster.Model;
using DynaCluster.Processes;
using k8s.Models;

namespace DynaCluster.Cluster.Tests.Kubernetes;

/// <summary>The pods of a rendered StatefulSet as containers of the image dynacluster:latest, started and ended as a
/// kubelet does it. Each start has a new address. Machines are in three zones.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class PodSet(Manifests manifests) : IAsyncDisposable
{
    private const string Subnet = "10.193.0";
    private const string MetricsToken = "a-token-for-metrics";

    private readonly string _name = $"dynacluster-pods-{Environment.ProcessId}";
    private readonly ConcurrentDictionary<int, IPEndPoint> _ready = new();
    private int _lastAddress = 1;

    public SecureSite Site { get; } = new();

    /// <summary>Where the Service leads: port 8000 of the pods that are ready and not being deleted.</summary>
    public IReadOnlyList<IPEndPoint> Endpoints => [.. _ready.Values];

    public string Scheme => Probe.Scheme?.ToLowerInvariant() ?? "http";

    private V1HTTPGetAction Probe => manifests.Container.ReadinessProbe.HttpGet;

    /// <summary>Completes when all pods are ready.</summary>
    public async Task StartAsync()
    {
        await File.WriteAllTextAsync(Site.At("certs/token"), MetricsToken);
        await DockerAsync("network", "create", "--subnet", Subnet + ".0/24", _name);
        await Task.WhenAll(Enumerable.Range(0, manifests.Set.Spec.Replicas ?? 1).Select(StartAsync));
    }

    /// <summary>Completes when it is ready.</summary>
    public async Task StartAsync(int pod)
    {
        string host = $"{manifests.Set.Name()}-{pod}";
        (V1Container container, V1PodSecurityContext user) = (manifests.Container, manifests.Pod.SecurityContext);
        Dictionary<string, string> variables = container.Env.ToDictionary(
            static one => one.Name, one => one.Value ?? one.ValueFrom.FieldRef.FieldPath switch
            {
                "metadata.name" => host,
                "metadata.namespace" => "default",
                "metadata.labels['topology.kubernetes.io/zone']" => $"zone-{pod % 3}",
                var other => throw new NotSupportedException(other),
            });
        await DockerAsync(
        [
            "run", "--detach", "--name", NameOf(pod), "--label", _name, "--hostname", host, "--network", _name,
            "--network-alias", $"{host}.{manifests.Set.Spec.ServiceName}", "--dns", "127.0.0.1", "--no-healthcheck",
            "--ip", $"{Subnet}.{Interlocked.Increment(ref _lastAddress)}",
            $"--user={user.RunAsUser}:{user.RunAsGroup}", $"--memory={container.Resources.Limits["memory"].ToInt64()}",
            $"--read-only={container.SecurityContext.ReadOnlyRootFilesystem}",
            $"--security-opt=no-new-privileges={!container.SecurityContext.AllowPrivilegeEscalation}",
            .. container.SecurityContext.Capabilities.Drop.Select(static dropped => $"--cap-drop={dropped}"),
            .. container.Ports.Select(static port => $"--publish=127.0.0.1::{port.ContainerPort}"),
            .. container.VolumeMounts.Select(mount => $"--mount={SourceOf(mount, pod)},target={mount.MountPath}"),
            .. variables.Select(static one => $"--env={one.Key}={one.Value}"),
            "dynacluster:latest",
            .. container.Args.Select(word
                => variables.Aggregate(word, static (text, one) => text.Replace($"$({one.Key})", one.Value))),
        ]);
        IPEndPoint door = await FindAsync(pod, Probe.Port.Value);
        using HttpClient http = CreateHttp();
        await Eventually.IsSoAsync(
            $"{host} is ready", async () => await http.GetStringAsync($"{Scheme}://{door}{Probe.Path}") == "ok\n");
        _ready[pod] = door;
    }

    /// <summary>Its volume stays. It has to end cleanly within its grace period.</summary>
    public async Task DeleteAsync(int pod)
    {
        _ready.TryRemove(pod, out _);
        long sleep = manifests.Container.Lifecycle.PreStop.Sleep.Seconds;
        await Task.Delay(TimeSpan.FromSeconds(sleep), TimeProvider.System); // the pod's preStop
        await DockerAsync("stop", "-t", $"{manifests.Pod.TerminationGracePeriodSeconds - sleep}", NameOf(pod));
        Assert.Equal("0", await DockerAsync("wait", NameOf(pod)));
        await DockerAsync("rm", NameOf(pod));
    }

    public Task DeleteClaimAsync(int pod) => DockerAsync("volume", "rm", NameOf(pod));

    /// <summary>kubectl exec in the first pod; it has to succeed.</summary>
    public Task<string> DynaAsync(string command) => DockerAsync(["exec", NameOf(0), "dyna", .. command.Split(' ')]);

    public async Task<string> ScrapeAsync(int pod)
    {
        using HttpClient http = CreateHttp();
        http.DefaultRequestHeaders.Authorization = new("Bearer", MetricsToken);
        return await http.GetStringAsync($"{Scheme}://{await FindAsync(pod, "metrics")}/metrics");
    }

    public async ValueTask DisposeAsync()
    {
        await Shell.RunAsync($"docker rm --force $(docker ps --all --quiet --filter label={_name}); "
            + $"docker volume rm $(docker volume ls --quiet --filter label={_name}); docker network rm {_name}");
        Site.Dispose();
    }

    private static Task<string> DockerAsync(params string[] words)
        => Shell.MustAsync("docker " + string.Join(' ', words.Select(ShellWord.Of)));

    private string NameOf(int pod) => $"{_name}-{pod}";

    private HttpClient CreateHttp() => new(new SocketsHttpHandler { SslOptions = Site.Ssl, UseProxy = false });

    private async Task<IPEndPoint> FindAsync(int pod, string port)
        => IPEndPoint.Parse(await DockerAsync("port", NameOf(pod), $"{manifests.PortOf(port)}"));

    private string SourceOf(V1VolumeMount mount, int pod)
    {
        V1Volume? volume = manifests.Pod.Volumes.SingleOrDefault(one => one.Name == mount.Name);
        if (volume?.Secret is not { } secret)
        {
            return volume is null ? $"type=volume,source={NameOf(pod)},volume-label={_name}" : "type=tmpfs";
        }

        // For all to read, within a private folder: only root could give them to the pod's group.
        string folder = Directory.CreateDirectory(Site.At($"{secret.SecretName}-{pod}")).FullName;
        File.SetUnixFileMode(folder, File.GetUnixFileMode(folder) | UnixFileMode.OtherExecute);
        foreach (V1KeyToPath item in secret.Items)
        {
            string file = Path.Combine(folder, item.Path);
            File.Copy(Site.At("certs/" + item.Key), file, overwrite: true);
            File.SetUnixFileMode(file, File.GetUnixFileMode(file) | UnixFileMode.OtherRead);
        }

        return $"type=bind,source={folder},readonly";
    }
}
