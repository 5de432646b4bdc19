using DynaCluster.Jobs.Backups;
using DynaCluster.Jobs.BulkPuts;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Exports;
using DynaCluster.Jobs.Imports;
using DynaCluster.Jobs.Journals;
using DynaCluster.Jobs.Maintenance;
using DynaCluster.Jobs.Running;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Services;

/// <summary>Composes the jobs of one node. Its owner starts <see cref="Driver"/> and disposes of it.</summary>
public sealed class JobService
{
    public JobService(JobContext context)
    {
        Archive = new ClusterArchive(context);
        TimelineGuard guard = new(context, Archive);
        Journals = new JournalArchiver(context, Archive, guard);
        Sources = new ArchiveSources(context, Archive, Journals);
        Sweeper = new ArchiveSweeper(context, Archive, guard);
        Copies = new CopyHandler(context, Archive, guard, Journals, Sources);
        Rewinds = new RewindHandler(context, Sources);
        Points = new RecoveryPoints(context);
        Runner = new JobRunner(
            context,
            Archive,
            guard,
            new JobStarter(context, Journals, Sources),
            new Dictionary<JobKind, JobHandler>
            {
                [JobKind.Backup] = Copies,
                [JobKind.BaseCopy] = Copies,
                [JobKind.Restore] = new RestoreHandler(context, Sources),
                [JobKind.Export] = new ExportHandler(context, Archive, guard, Sources),
                [JobKind.Verify] = new VerifyHandler(context, Sources),
                [JobKind.Rewind] = Rewinds,
            });
        BulkPuts = new BulkPutRunner(context);
        Service = new BackupsService(context, Archive, Sources);
        Keys = new ArchiveKeyService(context, Archive);
        Journal = new JournalService(context, Sources, Service);
        Grpc = new BackupsGrpc(Service, Journal, new DiscardService(context));
        Driver = new JobDriver(
            context,
            [
                new ArchiveMonitor(context, Archive).Tasks,
                guard.Tasks,
                Journals.Tasks,
                Runner.Tasks,
                new ImportRunner(context).Tasks,
                BulkPuts.Tasks,
                new RecoveryScheduler(context, Points).Tasks,
                new JobExpiry(context, Points).Tasks,
                new FullBackupVerifier(context).Tasks,
                new ScheduledBackupVerifier(context).Tasks,
                new RetainedRulesExpiry(context).Tasks,
                Sweeper.Tasks,
                new ArchiveEncryptor(context, Archive, guard).Tasks,
            ]);
    }

    public JobDriver Driver { get; }

    public ArchiveKeyService Keys { get; }

    public BackupsGrpc Grpc { get; }

    internal BackupsService Service { get; }

    internal JournalService Journal { get; }

    internal CopyHandler Copies { get; }

    internal RewindHandler Rewinds { get; }

    internal RecoveryPoints Points { get; }

    internal ClusterArchive Archive { get; }

    internal JournalArchiver Journals { get; }

    internal ArchiveSources Sources { get; }

    internal ArchiveSweeper Sweeper { get; }

    internal JobRunner Runner { get; }

    internal BulkPutRunner BulkPuts { get; }
}
