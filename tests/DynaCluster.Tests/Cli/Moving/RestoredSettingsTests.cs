using System.Collections.Concurrent;
using System.Net;
using DynaCluster.Cli.Moving;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Consensus.Ports;
using DynaCluster.Protocol;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Tests.Cli.Moving;

public sealed class RestoredSettingsTests
{
    private const uint Target = 9;
    private const string Problem = "The archive is full.";

    [Fact]
    public async Task A_restore_fails_if_an_archive_problem_keeps_point_in_time_recovery_from_starting()
    {
        AdminException failure = await Assert.ThrowsAsync<AdminException>(() => ApplyAsync(new([Status(null)])));

        Assert.Equal($"Point-in-time recovery has not started. {Problem}", failure.Message);
    }

    [Fact]
    public async Task An_archive_problem_does_not_fail_a_restore_whose_recovery_starts_while_the_table_is_created()
    {
        ArchiveStatusResponse creating = Status(null);
        creating.RestoringTables.Add(Target);
        ConcurrentQueue<ArchiveStatusResponse> statuses = new([creating, Status(new RecoveryWindow())]);

        await ApplyAsync(statuses);

        Assert.Empty(statuses);
    }

    private static ArchiveStatusResponse Status(RecoveryWindow? window) => new()
    {
        Problem = Problem,
        Tables = { new TableProtection { TableName = "orders", RecoveryPeriodDays = 1, Window = window } },
    };

    private static async Task ApplyAsync(ConcurrentQueue<ArchiveStatusResponse> statuses)
    {
        await using NodePort port = await NodePort.OpenAsync(
            new IPEndPoint(IPAddress.Loopback, 0),
            NullLoggerFactory.Instance,
            [NodePortService.Of<ScriptedBackups>(statuses)]);
        string endpoint = $"127.0.0.1:{port.EndPoint.Port}";
        await using BackupSession session = new(
            new AdminClient(endpoint), new DynaClient(endpoint), new ProgressLine(TextWriter.Null, TimeProvider.System))
        {
            Cluster = new ClusterStatusResponse(),
            Reconnect = _ => Task.FromResult(new AdminClient(endpoint)),
        };
        await new RestoredSettings(session, new TableDefinition { Name = "orders" }).ApplyAsync(
            new RestoreJob { Target = Target, AppliedSettings = true }, [], TestContext.Current.CancellationToken);
    }

    /// <summary>Returns the statuses in order, and then the status of a cluster without tables.</summary>
    public sealed class ScriptedBackups(ConcurrentQueue<ArchiveStatusResponse> statuses) : Backups.BackupsBase
    {
        public override Task<ArchiveStatusResponse> ArchiveStatus(
            ArchiveStatusRequest request, ServerCallContext context)
            => Task.FromResult(statuses.TryDequeue(out ArchiveStatusResponse? status) ? status : new());
    }
}
