using System.Text;
using System.Text.Json;
using CsCheck;
using DynaCluster.Files;
using DynaCluster.Files.Ion;
using DynaCluster.Files.Sources;
using DynaCluster.Model.Items;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Json;
using DynaCluster.Router.Messages;
using DynaCluster.Tests.Router.Json;

namespace DynaCluster.Tests.Files.Ion;

public sealed class IonTests
{
    private const string Good = "$ion_1_0 {Item:{id:1}}\n";
    private const string GoodRow = "{'id':{'N':'1'}}";

    private static readonly ReadOptions s_ion = FileBed.ById with { Format = FileFormat.Ion };

    [Fact]
    public void Any_item_survives_a_round_trip() => ItemModel.Items.Sample(
        model =>
        {
            AttributeMap item = ItemOf(Encoding.UTF8.GetBytes(model.Json(shuffled: false)));
            item.Values["id"] = new AttributeValue { S = "a" };
            using RowSource rows = new([FileOf("f", Write(writer => writer.Write(item)))], FileBed.ById);
            Assert.Equal(item, ItemOf(rows.Next()!.Value.Json));
            Assert.Null(rows.Next());
        },
        iter: 300);

    [Fact]
    public void Damaged_text_never_ends_the_file_or_hides_later_rows() => Gen.Select(Gen.Int[0, 200], Gen.Byte).Sample(
        (at, damage) =>
        {
            byte[] row = "{Item:{id:\"é\\n\",b:{{AAE=}},l:[1.5d3,0x1F,null.int],s:$dynamodb_NS::[1.],'a b':{}}}"u8
                .ToArray();
            row[1 + (at % (row.Length - 1))] = damage;
            byte[] file = [.. Encoding.UTF8.GetBytes(Good), .. row, .. Encoding.UTF8.GetBytes("\n" + Good + Good)];
            Assert.Equal(GoodRow, FileBed.Rows([FileOf("f", file)])[^1]);
        },
        iter: 300);

    [Fact]
    public void Lines_have_the_form_of_DynamoDBs_exports()
    {
        AttributeMap key = ItemOf(FileBed.Bytes("{'id':{'N':'103'}}"));
        AttributeMap item = ItemOf(FileBed.Bytes(
            @"{'b':{'B':'AAE='},'null':{'NULL':true},'$10':{'NS':['1.5']},'s':{'SS':['a\n']},'l':{'L':[{'M':{}}]}}"));
        Assert.Equal(
            """
            $ion_1_0 {Item:{'$10':$dynamodb_NS::[1.5],b:{{AAE=}},l:[{}],'null':null,s:$dynamodb_SS::["a\n"]}}
            $ion_1_0 {Record:{Metadata:{WriteTimestampMicros:7.},Keys:{id:103.},OldImage:{id:103.}}}

            """,
            Encoding.UTF8.GetString(Write(writer =>
            {
                writer.Write(item);
                writer.Write(new ItemChange(7, key, key, null));
            })));
    }

    [Theory]
    [InlineData("-1_000", "{'N':'-1000'}")]
    [InlineData("6d2", "{'N':'6E2'}")]
    [InlineData("1.d-2", "{'N':'1E-2'}")]
    [InlineData("1.5e+3", "{'N':'1.5E+3'}")]
    [InlineData("-0xFF", "{'N':'-255'}")]
    [InlineData("0b1_01", "{'N':'5'}")]
    [InlineData("null.string", "{'NULL':true}")]
    [InlineData("/* a */ [true, // b\n false,]", "{'L':[{'BOOL':true},{'BOOL':false}]}")]
    [InlineData("'''a\r\nb''' /* c */ '''\\\nd'''", @"{'S':'a\nbd'}")]
    [InlineData(@"""\x41\u00e9\U00000042\/\t""", @"{'S':'AéB/\t'}")]
    [InlineData("{ 'a b' : 1, \"c\":{{ AA\n E= }} }", "{'M':{'a b':{'N':'1'},'c':{'B':'AAE='}}}")]
    [InlineData("'$dynamodb_BS' :: [{{}}]", "{'BS':['']}")]
    public void Other_spellings_are_read(string value, string json)
        => Assert.Equal([$"{{'id':{{'N':'1'}},'v':{json}}}"], Read($"{{Item:{{id:1,v:{value}}}}}"));

    [Theory]
    [InlineData("2020-01-01T00:00:00Z", "timestamp")]
    [InlineData("word", "symbol")]
    [InlineData("{{\"text\"}}", "clob")]
    [InlineData("(1 2)", "S-expression")]
    [InlineData("nan", "nan")]
    [InlineData("+inf", "not a number")]
    [InlineData("007", "not a number")]
    [InlineData("{{A}}", "Base64")]
    [InlineData("$dynamodb_SS::[1]", "list of strings")]
    [InlineData("other::1", "annotation")]
    [InlineData("{a:1,a:2}", "two fields")]
    [InlineData("{$10:1}", "symbol id")]
    [InlineData("[1 2]", "expected `,` or `]`")]
    [InlineData("[,]", "expected a value")]
    [InlineData("\"open", "closing quote")]
    [InlineData(@"""\q""", "escape")]
    [InlineData(@"""\ud83d""", "surrogate")]
    [InlineData(@"""\UFFFFFFFF""", "Unicode")]
    [InlineData("{", "expected `,` or `}`")]
    public void A_bad_row_is_rejected_with_its_line(string value, string reason)
    {
        string[] rows = Read($"{Good}$ion_1_0 {{Item:{{id:2,v:{value}}}}}\n{Good}");
        Assert.Equal([GoodRow, "2: ", GoodRow], rows.Select((row, at) => at == 1 ? row[..3] : row));
        Assert.Contains(reason, rows[1]);
    }

    [Fact]
    public void A_row_that_is_cut_off_anywhere_is_rejected()
    {
        const string Row = @"{id:""\u00e9"",b:{{AAE=}},/*c*/'l':[1.5d3,null.int,'''a'''],s:$dynamodb_NS::[1.]}";
        Assert.StartsWith("{", Assert.Single(Read(Row)));
        Assert.All(Enumerable.Range(1, Row.Length - 1), at => Assert.StartsWith("1: ", Assert.Single(Read(Row[..at]))));
    }

    [Fact]
    public void A_malformed_row_of_several_lines_is_one_error()
    {
        string[] rows = Read("$ion_1_0 {\n Item:{\n  id:1 2,\n  l:[\n   {id:3}\n  ]\n }\n}\n" + Good);
        Assert.Equal([GoodRow], rows[1..]);
        Assert.EndsWith("(lines 1 to 8 were skipped)", rows[0]);
    }

    [Theory(Explicit = true)]
    [Trait("Suite", "properties")]
    [InlineData("[", 100_000, "nested")]
    [InlineData("a::", 100_000, "nested")]
    [InlineData("[],", 500_000, "more values")]
    [InlineData("        ", 2_200_000, "larger than 8 MB", Explicit = true)]
    public void HazardR24_Depth_and_size_are_bounded(string part, int count, string reason)
    {
        string[] rows = Read($"{{id:1,v:[{string.Concat(Enumerable.Repeat(part, count))}]}}\n{Good}");
        Assert.Contains(reason, rows[0]);
        Assert.Equal([GoodRow], rows[1..]);
    }

    [Fact]
    public void Bare_items_and_incremental_records_are_read() => Assert.Equal(
        [GoodRow, "{'id':{'N':'2'},'v':{'N':'5'}}", "-{'id':{'N':'3'}}"],
        Read("""
            // a comment
            $ion_symbol_table::{symbols:["id"]} {id:1}
            {Record:{Keys:{id:2},Metadata:{WriteTimestampMicros:1d3},OldImage:{id:2},NewImage:{id:2,v:5}}}
            {Keys:{id:3},Metadata:{WriteTimestampMicros:1001.},OldImage:{id:3}}
            """));

    [Theory]
    [InlineData("f.ion", "{id:1}")]
    [InlineData("f.txt", Good)]
    public void Ion_is_recognized_by_extension_or_content(string name, string text)
        => Assert.Equal([GoodRow], FileBed.Rows([FileOf(name, Encoding.UTF8.GetBytes(text))]));

    [Fact]
    public void Ion_is_not_read_as_another_format() => Assert.Contains(
        "--format ion",
        Assert.Throws<InputException>(() => Read(Good, s_ion with { Format = FileFormat.DynamoJson })).Message);

    [Fact]
    public void Binary_Ion_is_named() => Assert.Contains(
        "binary Amazon Ion",
        Assert.Throws<InputException>(() => FileBed.Rows([FileOf("f", [0xE0, 1, 0, 0xEA, 0x20])], s_ion)).Message);

    private static InputFile FileOf(string name, byte[] bytes)
        => new(name, null) { Stored = new StoredObject(bytes.Length, () => new MemoryStream(bytes)) };

    private static string[] Read(string text, ReadOptions? options = null)
        => FileBed.Rows([FileOf("f", Encoding.UTF8.GetBytes(text))], options ?? s_ion);

    private static byte[] Write(Action<IonFileWriter> write)
    {
        using MemoryStream file = new();
        using IonFileWriter writer = new(file);
        write(writer);
        return file.ToArray();
    }

    private static AttributeMap ItemOf(byte[] json)
    {
        using ItemWriter item = new();
        Utf8JsonReader reader = new(json);
        reader.Read();
        Assert.Null(ItemJsonReader.ReadItem(ref reader, item));
        return ItemMessageWriter.Map(new MapView(item.Written));
    }
}
