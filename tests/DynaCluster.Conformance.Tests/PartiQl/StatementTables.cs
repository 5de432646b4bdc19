using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using static DynaCluster.Conformance.Tests.TestItems;

namespace DynaCluster.Conformance.Tests.PartiQl;

/// <summary>The tables that the recorded statements name by a letter.</summary>
internal sealed class StatementTables
{
    private readonly Dictionary<string, string> _names = [];

    public string Name(string statement)
        => _names.Aggregate(
            statement, static (text, one) => text.Replace($"{{{one.Key}}}", one.Value, StringComparison.Ordinal));

    public async Task FillAsync(RecordedStatementTests test)
    {
        _names["S"] = await test.MakeTableAsync(Table([Hash("pk")], "S"));
        _names["N"] = await test.MakeTableAsync(Table([Hash("pk")], "N"));
        _names["C"] = await test.MakeTableAsync(Table([Hash("pk"), Range("sk")], "S", "S"));
        _names["D"] = await test.MakeTableAsync(Table([Hash("pk"), Range("sk")], "S", "N"));
        _names["I"] = await test.MakeTableAsync(Indexed());
        foreach (string number in (string[])["7310000", "7.3", "-7.3"])
        {
            await test.FillAsync(_names["N"], Item(("pk", N(number))));
        }

        await test.FillAsync(_names["S"], Item(
            ("pk", S("item")), ("ss", SS("a", "b", "c")), ("ns", NS("1", "2")), ("s", S("str")),
            ("m", M(("sub", S("x")))), ("nul", Null()), ("flag", Bool(true))));
        for (int i = 1; i <= 4; i++)
        {
            await test.FillAsync(_names["C"], Item(
                ("pk", S("p")), ("sk", S(FormattableString.Invariant($"row-{i}"))), ("x", N(i))));
        }

        foreach (string number in (string[])["-1", "1.5", "2", "10"])
        {
            await test.FillAsync(_names["D"], Item(("pk", S("n")), ("sk", N(number))));
        }

        foreach (string row in (string[])
        [
            "pk=p sk=s1 gsiPk=x gsiPk2=y lsiSk=l1 lsiSk2=k1 projattr=proj1 nonproj=np1",
            "pk=p sk=s2 gsiPk=z gsiPk2=y lsiSk=l2 lsiSk2=k2 projattr=proj2 nonproj=np2",
            "pk=p sk=s3 nonproj=np3",
            "pk=p sk=s4 gsiPk=x gsiPk2=y lsiSk=l4 lsiSk2=k4 projattr=proj4 nonproj=np4",
            "pk=q sk=s5 gsiPk2=y2 projattr=proj5 nonproj=np5",
            "pk=lk sk=r1 lsiSk=a", "pk=lk sk=r2 lsiSk=b", "pk=lk sk=r3 lsiSk=b",
        ])
        {
            await test.FillAsync(_names["I"], row.Split(' ').Select(static one => one.Split('='))
                .ToDictionary(static one => one[0], static one => S(one[1])));
        }

        await test.WaitForIndexAsync(_names["I"], "gsi-all", 3);
        await test.WaitForIndexAsync(_names["I"], "gsi-keys", 4);
        await test.WaitForIndexAsync(_names["I"], "gsi-inc", 4);
    }

    private static CreateTableRequest Table(List<KeySchemaElement> keys, params ReadOnlySpan<string> types)
    {
        List<AttributeDefinition> attributes = [];
        for (int i = 0; i < types.Length; i++)
        {
            attributes.Add(new AttributeDefinition(keys[i].AttributeName, types[i]));
        }

        return new CreateTableRequest
        {
            KeySchema = keys,
            AttributeDefinitions = attributes,
            BillingMode = BillingMode.PAY_PER_REQUEST,
        };
    }

    private static CreateTableRequest Indexed()
    {
        CreateTableRequest table = Table([Hash("pk"), Range("sk")], "S", "S");
        table.AttributeDefinitions.AddRange(((string[])["gsiPk", "gsiPk2", "lsiSk", "lsiSk2", "h1", "h2", "r1"])
            .Select(static name => new AttributeDefinition(name, ScalarAttributeType.S)));
        table.GlobalSecondaryIndexes =
        [
            Global("gsi-all", ProjectionType.ALL, Hash("gsiPk")),
            Global("gsi-keys", ProjectionType.KEYS_ONLY, Hash("gsiPk2")),
            Global("gsi-inc", ProjectionType.INCLUDE, Hash("gsiPk2")),
            Global("gsi-many", ProjectionType.ALL, Hash("h1"), Hash("h2"), Range("r1")),
        ];
        table.GlobalSecondaryIndexes[2].Projection.NonKeyAttributes = ["projattr"];
        table.LocalSecondaryIndexes =
        [
            Local("lsi-all", ProjectionType.ALL, "lsiSk"), Local("lsi-keys", ProjectionType.KEYS_ONLY, "lsiSk2"),
        ];
        return table;
    }

    private static KeySchemaElement Hash(string name) => new(name, KeyType.HASH);

    private static KeySchemaElement Range(string name) => new(name, KeyType.RANGE);

    private static GlobalSecondaryIndex Global(
        string name, ProjectionType projection, params IEnumerable<KeySchemaElement> keys) => new()
        {
            IndexName = name,
            KeySchema = [.. keys],
            Projection = new Projection { ProjectionType = projection },
        };

    private static LocalSecondaryIndex Local(string name, ProjectionType projection, string sortKey) => new()
    {
        IndexName = name,
        KeySchema = [Hash("pk"), Range(sortKey)],
        Projection = new Projection { ProjectionType = projection },
    };
}
