using System.Net;
using DynaCluster.Cli.Security;
using DynaCluster.Consensus.Ports;
using DynaCluster.Node.Cluster;
using DynaCluster.Processes;
using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;
using DynaCluster.Server.Security;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Protocol.Security;

public sealed class CertificateTests : IDisposable, ILogger
{
    private const string Region = "us-east-1";

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private readonly List<string> _lines = [];
    private readonly CertificateFolder _own;

    public CertificateTests() => _own = Make("own", Region, null);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("expired at")]
    [InlineData("is not a node certificate for region us-east-1")]
    [InlineData("is not issued by")]
    [InlineData("is not the unencrypted key")]
    [InlineData("contains no certificate")]
    [InlineData("Could not find")]
    public async Task HazardS10_A_bad_file_changes_nothing_but_a_metric_and_a_line(string fault)
    {
        await using CertificateMonitor watch = new(new(At("own"), Region, false, false), _time, this);
        CertificatePair before = watch.Certificates.Current;
        Make("other", Region, null);
        _own.Issue(fault.Contains("node certificate") ? "eu-west-1" : Region, [], days: 1);
        _time.Advance(TimeSpan.FromDays(fault == "expired at" ? 2 : 0));
        Action spoil = fault switch
        {
            "is not issued by" => () => Array.ForEach(["tls.crt", "tls.key"], TakeOther),
            "is not the unencrypted key" => () => TakeOther("tls.key"),
            "contains no certificate" => () => File.WriteAllText(At("own/tls.crt"), "-----BEGIN"),
            "Could not find" => () => File.Delete(At("own/tls.crt")),
            _ => watch.Look,
        };
        spoil();
        watch.Look();
        watch.Look();
        Assert.Same(before, watch.Certificates.Current);
        Assert.True(watch.IsRefused);
        Assert.Contains(fault, Assert.Single(_lines));

        _own.Issue(Region, [], days: 5);
        watch.Look();
        Assert.Equal((false, 5), (watch.IsRefused, Math.Round(watch.SecondsLeft / 86_400)));
    }

    [Fact]
    public void Errors_name_a_missing_root_and_an_unsupported_key_type()
    {
        CertificateChains chains = new();
        CertificateFiles files = chains.Issue(Region);
        string? FaultOf(CertificateFiles one) => Record.Exception(() => one.Check(Region, _time.GetUtcNow()))?.Message;

        Assert.Null(FaultOf(files));
        Assert.EndsWith(
            "Add the self-signed root to ca.crt",
            FaultOf(files with { AuthorityPem = chains.Intermediate.ExportCertificatePem() }));
        Assert.EndsWith("an RSA or ECDSA key", FaultOf(files with { CertificatePem = chains.IssueEd25519() }));
    }

    [Fact]
    public async Task HazardS13_The_node_port_takes_only_nodes_of_its_region()
    {
        Make("foreign", Region, null);
        Make("neighbour", "eu-west-1", _own);
        using NodeCertificates own = Load("own", Region), foreign = Load("foreign", Region),
            neighbour = Load("neighbour", "eu-west-1");
        await using NodePort port = await OpenAsync(own);
        ChannelTls tls = ChannelTls.BetweenNodes(own)!;
        Assert.True(await AnswersAsync(port, tls));
        Assert.False(await AnswersAsync(port, null));
        foreach (NodeCertificates? stranger in new[] { null, foreign, neighbour })
        {
            Assert.False(await AnswersAsync(port, tls with { Own = stranger }));
            await using NodePort impostor = await OpenAsync(stranger);
            Assert.False(await AnswersAsync(impostor, tls));
        }
    }

    [Fact]
    public async Task A_connection_ends_when_the_authority_that_let_it_in_is_dropped()
    {
        using NodeCertificates own = Load("own", Region), stolen = Load("own", Region);
        await using NodePort port = await OpenAsync(own);
        ChannelTls tls = ChannelTls.BetweenNodes(own)! with { Own = stolen };
        using ClusterClient thief = new(port.EndPoint.ToString(), _time, tls);
        await thief.HelloAsync(Token);
        _own.AddAuthority();
        _own.Issue(Region, [], days: 1);
        _own.DropAuthorities();
        own.Replace(Load("own", Region).Current);
        await Assert.ThrowsAsync<IOException>(() => thief.HelloAsync(Token));
    }

    public void Dispose() => _folder.Dispose();

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? fault, Func<TState, Exception?, string> formatter)
        => _lines.Add(formatter(state, fault));

    private static Task<NodePort> OpenAsync(NodeCertificates? certificates) => NodePort.OpenAsync(
        new IPEndPoint(IPAddress.Loopback, 0), NullLoggerFactory.Instance,
        [NodePortService.Of<EntryService>(new EntryServiceParts(Guid.Empty) { Seen = () => [] })], certificates);

    private async Task<bool> AnswersAsync(NodePort port, ChannelTls? tls)
    {
        using ClusterClient client = new(port.EndPoint.ToString(), _time, tls);
        return await Record.ExceptionAsync(() => client.HelloAsync(Token)) is null;
    }

    private void TakeOther(string file) => File.Copy(At("other/" + file), At("own/" + file), overwrite: true);

    private NodeCertificates Load(string name, string region)
        => new(region, CertificateFiles.Read(At(name)).Check(region, _time.GetUtcNow()));

    private CertificateFolder Make(string name, string region, CertificateFolder? authority)
    {
        CertificateFolder folder = new(At(name), _time);
        folder.Create(region, ["localhost"], days: 30, authority);
        return folder;
    }

    private string At(string name) => Path.Combine(_folder.Path, name);
}
