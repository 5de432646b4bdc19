using System.Text;
using DynaCluster.Files;
using DynaCluster.Files.Sources;

namespace DynaCluster.Tests.Files.Json;

public sealed class JsonFileTests : IDisposable
{
    private const string Item = "{'id':{'S':'a'},'n':{'N':'1.50'}}";

    private readonly FileBed _bed = new();

    public void Dispose() => _bed.Dispose();

    [Theory]
    [InlineData("@\n@")]
    [InlineData("\uFEFF{'Item':@}\r\n\r\n{'Item':@}\r\n")]
    [InlineData("[\n @,\n @,\n] // two")]
    [InlineData("{\n 'Items': [@, @],\n 'Count': 2, 'ConsumedCapacity': null\n}")]
    [InlineData("{'Count':1,'Items':[@],'LastEvaluatedKey':{'id':{'S':'a'}}}{'Items':[]}{'Items':[@]}")]
    [InlineData("{'t':[{'PutRequest':{'Item':@}},{'PutRequest':{'Item':@}}]}")]
    [InlineData("{'RequestItems':{'t':[{'PutRequest':{'Item':@}},{'PutRequest':{'Item':@}}]}}")]
    [InlineData("{'id':'a','n':1.50},\n{\n'id': 'a',\n'n': 1.50\n}")]
    public void Every_form_has_the_same_rows(string text)
        => Assert.Equal([Item, Item], _bed.Read(text.Replace("@", Item)));

    [Theory]
    [InlineData("{'Items':[{'id':1}],'id':2}", "{'Items':{'L':[{'M':{'id':{'N':'1'}}}]},'id':{'N':'2'}}")]
    [InlineData("{'Item':{'id':1},'id':2}", "{'Item':{'M':{'id':{'N':'1'}}},'id':{'N':'2'}}")]
    [InlineData("{'id':{'$B':'AA=='},'m':{'$M':{'$B':null}}}", "{'id':{'B':'AA=='},'m':{'M':{'$B':{'NULL':true}}}}")]
    [InlineData("{'t':[{'DeleteRequest':{'Key':{'id':{'S':'a'}}}}]}", "-{'id':{'S':'a'}}")]
    [InlineData("{'Metadata':{},'Keys':{'id':{'S':'a'}},'OldImage':{}}", "-{'id':{'S':'a'}}")]
    [InlineData("{'Keys':{'id':'a'}}", "1: Missing the key id")]
    [InlineData("{'ID':1}", "1: Missing the key id in the item: there is no attribute `id`, but there is `ID`")]
    public void An_object_is_what_its_key_says(string text, string row)
        => Assert.StartsWith(row, Assert.Single(_bed.Read(text)));

    [Fact]
    public void Reading_goes_on_behind_broken_lines() => Assert.Equal(
        ["{'", "2:", "{'", "4:", "5:", "{'", "7:"],
        _bed.Read($"{Item}\n{Item[..^1]}\n{Item}\nnonsense\n7\n{Item}\n{Item[..6]}").Select(static row => row[..2]));

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void The_output_of_a_scan_may_be_larger_than_a_row_but_not_cut_off()
    {
        string scan = "{'Items':[\n" + string.Join(",\n", Enumerable.Repeat(Item, 400_000)) + "]}";
        Assert.Equal(400_000, _bed.Read(scan).Count(static row => row == Item));
        Assert.Contains("line 400001 is not JSON", _bed.Refusal(FileBed.Bytes(scan[..^5])));
    }

    [Fact]
    public void Of_two_tables_one_must_be_named()
    {
        byte[] file = FileBed.Bytes("{'a':[@],'b':[@,@]}".Replace("@", "{'PutRequest':{'Item':" + Item + "}}"));
        Assert.Contains("--source-table", _bed.Refusal(file));
        Assert.Equal([Item, Item], _bed.Read(file, FileBed.ById with { SourceTable = "b" }));
    }

    [Fact]
    public void Exports_are_read_by_their_manifests_in_the_order_of_their_times()
    {
        void Write(string name, string text) => _bed.Write("AWSDynamoDB/" + name, FileBed.Bytes(text));
        string[] Read() => FileBed.Rows(InputFiles.Of(_bed.Folder));
        Write("2/manifest-summary.json", "{'exportTime':'2030-01-01T00:00Z'}");
        Write("2/manifest-files.json", "{'dataFileS3Key':'elsewhere/data/a.json'}");
        Write("2/data/stray.json", Item);
        Assert.Contains("a.json is missing", Assert.Throws<InputException>(Read).Message);
        Write("2/data/a.json", Item);
        Write("1/manifest-summary.json", "{'exportFromTime':'2030-01-01T00:00Z','exportToTime':'2030-01-02T00:00Z'}");
        Write("1/manifest-files.json", "{'dataFileS3Key':'AWSDynamoDB/data/b.json'}");
        Write("data/b.json", "{'Metadata':{},'Keys':{'id':{'S':'a'}}}");
        Assert.Equal([Item, "-{'id':{'S':'a'}}"], Read());
        Write("2/manifest-files.json", "{'dataFileS3Key':'a.json','md5Checksum':'other'}");
        Assert.Contains("MD5", Assert.Throws<InputException>(Read).Message);
        Write("2/manifest-summary.json", "{'exportTime':'2029-01-01T00:00Z'}");
        Assert.Contains("does not continue where", Assert.Throws<InputException>(Read).Message);
    }

    [Theory(Explicit = true)]
    [Trait("Suite", "properties")]
    [InlineData("{'Items':[@,{'id':1,'s':{'$SS':['a']}}],'Count':2}\n{'Item':@}\n[@]")]
    [InlineData("id,v\n1,'[''a'']'\n2,{}\n")]
    public void A_damaged_file_has_rows_or_is_refused(string seed)
    {
        Random random = new(1);
        string[] pieces = ["'", "{", "}", "[", "]", ",", ":", "\n", "\r", "\\", @"\ud800", "/*", "//", "\0", " ", "id"];
        ReadOptions options = FileBed.ById with { Types = new Dictionary<string, string> { ["v"] = "JSON" } };
        for (int round = 0; round < 3_000; round++)
        {
            StringBuilder text = new(seed.Replace("@", Item));
            for (int change = random.Next(1, 4); change > 0; change--)
            {
                int at = random.Next(text.Length);
                text.Remove(at, Math.Min(random.Next(4), text.Length - at)).Insert(at, random.GetItems(pieces, 1)[0]);
            }

            Exception? fault = Record.Exception(() => _bed.Read(text.ToString(), seed[0] == '{' ? null : options));
            Assert.True(fault is null or InputException, $"{text}: {fault}");
        }
    }
}
