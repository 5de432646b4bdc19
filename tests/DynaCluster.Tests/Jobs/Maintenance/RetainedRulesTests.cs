using DynaCluster.Protocol;

namespace DynaCluster.Tests.Jobs.Maintenance;

public sealed class RetainedRulesTests
{
    [Fact]
    public void The_tags_of_a_deleted_table_last_as_long_as_its_backup() => RecoveryBed.Run(async bed =>
    {
        Job backup = await bed.BackUpAsync();
        await bed.Client.ChangeAsync(
            new CatalogRequest { TagTable = new() { Table = RecoveryBed.Name, Tags = { new TableTag { Key = "k" } } } },
            static catalog => catalog.Find(RecoveryBed.Name)!.Definition.Tags.Count > 0);
        await bed.DeleteTableAsync();
        await bed.RestartAsync();
        await bed.PassAsync(5);
        Assert.Equal(["k"], Assert.Single(bed.Catalog.Access.Of(AccessKind.DeletedTable)).Tags.Keys);
        await bed.Client.AskAsync(new JobRequest { Delete = backup.Id });
        await bed.Client.UntilAsync(static catalog => catalog.Access.Count == 0);
        Assert.False(bed.Catalog.Identities.HasPolicies);
    });

    [Fact]
    public void The_status_of_a_job_shows_no_key_of_an_item() => RecoveryBed.Run(async bed =>
    {
        await bed.FillAsync(1);
        bed.Rejects = static request => request is ItemPageRequest;
        await bed.Client.ProtectAsync(RecoveryBed.Name, days: 1);
        await bed.Client.UntilAsync(static catalog => catalog.Jobs.Any(job => job.Parts.Count > 0));
        Job copy = bed.Catalog.Jobs.Single();
        JobPart part = new(copy.Parts[0]) { Items = 1, LastKey = Google.Protobuf.ByteString.CopyFromUtf8("key") };
        await bed.Client.AskAsync(new JobRequest { Note = new() { Id = copy.Id, Phase = copy.Phase, Part = part } });
        Assert.All(
            (await bed.Service.StatusAsync(default)).OpenJobs
                .Concat((await bed.Service.AskAsync(new() { Query = new() { Id = copy.Id } }, default)).Jobs),
            static job => Assert.True(job.Parts[0] is { Items: 1, LastKey.IsEmpty: true }));
    });
}
