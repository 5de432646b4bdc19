using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf.Reflection;

namespace DynaCluster.Tests.Jobs.Services;

/// <summary>What `dyna backup restore --all` does with each field of the catalog; catalog-fields.txt says so.</summary>
public sealed class CatalogCoverageTests
{
    private static readonly Dictionary<CatalogRecord, MessageDescriptor> s_records = new()
    {
        [CatalogRecord.Cluster] = ClusterDefinition.Descriptor,
        [CatalogRecord.Counters] = CatalogCounters.Descriptor,
        [CatalogRecord.Table] = TableDefinition.Descriptor,
        [CatalogRecord.Nodes] = NodeDefinitions.Descriptor,
        [CatalogRecord.Placement] = GroupPlacement.Descriptor,
        [CatalogRecord.Stream] = StreamDefinition.Descriptor,
        [CatalogRecord.Regions] = RegionDefinitions.Descriptor,
        [CatalogRecord.AbsentTables] = AbsentTables.Descriptor,
        [CatalogRecord.Identities] = Identities.Descriptor,
        [CatalogRecord.Recovery] = RecoveryState.Descriptor,
        [CatalogRecord.ImportJob] = ImportJob.Descriptor,
        [CatalogRecord.Job] = Job.Descriptor,
        [CatalogRecord.Access] = AccessRecord.Descriptor,
        [CatalogRecord.ScalingActivities] = ScalingActivityRecords.Descriptor,
        [CatalogRecord.UsageState] = UsageState.Descriptor,
        [CatalogRecord.Usage] = TableUsage.Descriptor,
        [CatalogRecord.Iam] = IdentityName.Descriptor,
    };

    [Fact]
    public void Every_record_is_classified() => Assert.Equal(Enum.GetValues<CatalogRecord>(), s_records.Keys);

    [Fact]
    public void Every_field_is_classified()
    {
        const string List = "tests/DynaCluster.Tests/Jobs/Services/catalog-fields.txt";
        Dictionary<string, string> classes = File.ReadLines(Path.Combine(Processes.ServerBinary.Root, List))
            .Where(static line => line is not ("" or ['#', ..])).Select(static line => line.Split(' '))
            .SelectMany(static words => words[2..].Select(field => ($"{words[0]}.{field}", words[1]))).ToDictionary();
        HashSet<string> fields = [];
        void Visit(MessageDescriptor message)
        {
            foreach (FieldDescriptor field in message.Fields.InDeclarationOrder())
            {
                string name = $"{message.Name}.{field.Name}";
                if (fields.Add(name) && field is { FieldType: FieldType.Message, IsMap: false }
                    && classes.GetValueOrDefault(name) is "restored:" or "listed:")
                {
                    Visit(field.MessageType);
                }
            }
        }

        s_records.Values.ToList().ForEach(Visit);
        fields.UnionWith(Enum.GetNames<AccessKind>().Skip(1).Select(static kind => $"AccessKind.{kind}"));
        fields.SymmetricExceptWith(classes.Keys);
        Assert.True(fields.Count == 0, $"Restore or list these, and update {List}: {string.Join(' ', fields)}");
        Assert.All(classes.Values, static one => Assert.Matches("^(restored|listed|history|new):$", one));
    }
}
