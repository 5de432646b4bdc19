using DynaCluster.Model;
using DynaCluster.Processes;
using k8s;
using k8s.Models;

namespace DynaCluster.Cluster.Tests.Kubernetes;

/// <summary>What kubectl makes of a folder, read strictly: an unknown field or a wrong type is an exception.</summary>
internal sealed record Manifests(string Text)
{
    public static string Folder { get; } = Path.Combine(ServerBinary.Root, "deploy/kubernetes");

    public IReadOnlyList<object> Objects { get; } = KubernetesYaml.LoadAllFromString(Text, null, strict: true);

    public V1StatefulSet Set => Objects.OfType<V1StatefulSet>().Single();

    public V1PodSpec Pod => Set.Spec.Template.Spec;

    public V1Container Container => Pod.Containers.Single();

    /// <param name="overlay">In <see cref="Folder"/>, or a whole path.</param>
    public static async Task<Manifests> RenderAsync(string overlay)
        => new(await Shell.MustAsync("kubectl kustomize " + ShellWord.Of(Path.Combine(Folder, overlay))));

    public int PortOf(string name) => Container.Ports.Single(port => port.Name == name).ContainerPort;
}
