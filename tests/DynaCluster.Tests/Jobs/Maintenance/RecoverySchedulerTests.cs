using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Jobs.Maintenance;

public sealed class RecoverySchedulerTests
{
    [Fact]
    public void When_backups_take_longer_than_their_interval_the_table_that_has_waited_longest_is_next()
        => RecoveryBed.Run(async bed =>
        {
            string[] tables = [.. Enumerable.Range(0, 40).Select(static number => $"table{number}")];
            foreach (string name in tables)
            {
                await bed.Client.ChangeAsync(
                    new CatalogRequest { CreateTable = new CreateTableChange { Draft = NodeItems.Draft(name) } },
                    catalog => catalog.Find(name)?.Definition.Status == TableStatus.Active);
            }

            bed.Rejects = static request => request is ItemPageRequest;
            foreach (string name in tables)
            {
                BackupSchedule schedule = new() { IntervalMs = 60_000, Keep = 1 };
                await bed.Client.AskAsync(
                    new JobRequest { Schedule = new() { TableName = name, Schedule = schedule } });
            }

            long LastOf(string table) => bed.Catalog.Find(table)!.Definition.BackupSchedule.LastAtMs;
            await bed.PassAsync(61);
            (string[] first, string[] waiting) =
                ([.. tables.Where(name => LastOf(name) > 0)], [.. tables.Where(name => LastOf(name) == 0)]);
            Assert.Equal(32, first.Length);
            long firstRound = first.Max(LastOf);

            bed.Rejects = static _ => false;
            await bed.Client.UntilAsync(_ => tables.All(name => LastOf(name) > firstRound));

            Assert.InRange(waiting.Max(LastOf), 0, first.Min(LastOf));
        });
}
