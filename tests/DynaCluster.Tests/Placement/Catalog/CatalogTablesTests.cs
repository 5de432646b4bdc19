using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Placement.Catalog;

public sealed class CatalogTablesTests
{
    [Fact]
    public void Random_changes_give_the_tables_and_the_differences_of_a_plain_dictionary()
    {
        Random random = new(1);
        SortedDictionary<string, TableEntry> model = new(StringComparer.Ordinal);
        (CatalogTables tables, CatalogTables copy) = (CatalogTables.Empty, CatalogTables.Empty);
        for (uint step = 1; step <= 3000; step++)
        {
            string name = $"table-{random.Next(700)}";
            TableEntry? old = model.GetValueOrDefault(name);
            bool removes = old is not null && random.Next(3) == 0;
            TableEntry entry = new(
                new TableDefinition
                {
                    Name = name,
                    Id = old is not null && random.Next(2) == 0 ? old.Definition.Id : step,
                    Status = random.Next(9) == 0 ? TableStatus.Creating : TableStatus.Active,
                    RecoveryPeriodDays = random.Next(2),
                },
                null!);
            tables = removes ? tables.With([old!], []) : tables.With([], [entry]);
            model[name] = entry;
            model.Remove(removes ? name : "");
            Assert.Same(removes ? null : entry, tables.Find(name));
            Assert.Same(removes ? null : entry, tables.Find(entry.Definition.Id));
            if (step % 100 == 0)
            {
                (List<TableEntry> stored, List<uint> removed) = tables.ChangesSince(copy);
                Assert.InRange(stored.Count, 1, 100);
                copy = copy.With(removed.Select(copy.Find).OfType<TableEntry>(), stored);
                Assert.Equal(model.Values, copy);
            }
        }

        Assert.Equal(model.Values, tables);
        Assert.Equal(model.Values.Where(one => TableFacts.IsUnfinished(one.Definition)), tables.Unfinished);
        Assert.Equal(model.Values.Where(one => one.Definition.RecoveryPeriodDays > 0), tables.Protected);
    }
}
