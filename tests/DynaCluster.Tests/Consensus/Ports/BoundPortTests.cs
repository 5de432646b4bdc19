using System.Net;
using System.Net.Sockets;
using DynaCluster.Consensus.Ports;
using DynaCluster.Node.Cluster;
using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Cluster;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Tests.Consensus.Ports;

public sealed class BoundPortTests
{
    private static readonly IPEndPoint s_anywhere = new(IPAddress.Loopback, 0);

    [Fact]
    public async Task Doors_follow_each_other_at_a_port_that_nobody_else_gets()
    {
        await using BoundPort port = BoundPort.Take(s_anywhere);
        List<Guid> heard = [];
        Guid[] doors = [new(1, 0, 0, new byte[8]), new(2, 0, 0, new byte[8]), new(3, 0, 0, new byte[8])];
        foreach (Guid door in doors)
        {
            await using NodePort opened = await NodePort.OpenAsync(
                port,
                NullLoggerFactory.Instance,
                [NodePortService.Of<EntryService>(new EntryServiceParts(door) { Seen = () => [] })]);
            using ClusterClients clients = ServedMember.PatientClients();
            HelloResponse hello = await clients.To($"127.0.0.1:{opened.EndPoint.Port}")
                .HelloAsync(TestContext.Current.CancellationToken);
            heard.Add(new Guid(hello.Incarnation.Span, bigEndian: true));
        }

        Assert.Equal(doors, heard);
        Assert.Throws<SocketException>(() => BoundPort.Take(port));
    }
}
