using System.IO.Compression;
using System.Text;
using DynaCluster.Files;
using DynaCluster.Files.Csv;

namespace DynaCluster.Tests.Files.Csv;

public sealed class CsvTests : IDisposable
{
    private const string Clean = "id,v\n007,\"é,\n\"\"b\"\"\"\n2,\n";

    private static readonly string[] s_rows = [@"{'id':{'S':'007'},'v':{'S':'é,\n\'b\''}}", "{'id':{'S':'2'}}"];

    private readonly FileBed _bed = new();

    public void Dispose() => _bed.Dispose();

    [Theory]
    [InlineData("\uFEFFid,v\r\n007,'é,\n''b'''\r\n2,\r\n\u001A")]
    [InlineData("id;v;;\r007;'é,\n''b''';;\r;;;\r2;;;")]
    [InlineData("\n,\n'id'\t'v'\n'007'\t'é,\n''b'''\n\n'2'\t''")]
    [InlineData("sep=:\nid:v\n007:'é,\n''b'''\n\uFEFFid:v\n2:")]
    public void A_file_as_a_spreadsheet_saves_it_has_the_rows_of_a_clean_one(string text)
        => Assert.Equal(s_rows, _bed.Read(text));

    [Fact]
    public void Encodings_with_a_mark_and_compression_in_pieces_change_nothing()
    {
        using ZstdSharp.Compressor zstd = new();
        foreach (Encoding encoding in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode })
        {
            byte[] file = [.. encoding.Preamble, .. encoding.GetBytes(Clean)];
            Assert.Equal(s_rows, _bed.Read(file));
            Assert.Equal(s_rows, _bed.Read([.. GZip(file[..9]), .. GZip(file[9..])]));
            Assert.Equal(s_rows, _bed.Read([.. zstd.Wrap(file.AsSpan(0, 9)), .. zstd.Wrap(file.AsSpan(9))]));
            Assert.Contains("truncated", _bed.Refusal(GZip(file)[..^10]));
            Assert.Contains("truncated", _bed.Refusal(zstd.Wrap(file)[..^3].ToArray()));
            Assert.Contains("damaged", _bed.Refusal([.. zstd.Wrap(file), 0, .. zstd.Wrap(file)[1..]]));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(512)]
    [InlineData(100_000)]
    public void Only_zeros_may_follow_the_last_gzip_member(int count)
    {
        byte[] member = GZip(Encoding.UTF8.GetBytes(Clean));
        byte[] zeros = new byte[count];
        byte[] text = [.. Enumerable.Repeat((byte)'x', count)];
        Assert.Equal(s_rows, _bed.Read([.. member, .. zeros]));
        byte[][] tails = [[.. zeros, .. member], [.. text, .. member], text, [.. text, .. zeros]];
        Assert.All(tails, tail => Assert.Contains("followed by other bytes", _bed.Refusal([.. member, .. tail])));
    }

    [Fact]
    public void A_key_that_a_projection_leaves_out_has_no_column()
    {
        using MemoryStream file = new();
        using CsvFileWriter writer = new(file, ["pk", "sk"], isForSpreadsheet: false);
        writer.Write(new() { Values = { ["a"] = new() { S = "1" }, ["sk"] = new() { S = "2" } } });
        writer.End(TestContext.Current.CancellationToken);
        Assert.Equal("sk,a\r\n2,1\r\n", Encoding.UTF8.GetString(file.ToArray()));
    }

    [Fact]
    public void An_encoding_without_a_mark_is_never_guessed()
    {
        Assert.Contains("byte E9 in line 2 is not UTF-8", _bed.Refusal(Encoding.Latin1.GetBytes(Clean)));
        Assert.Contains("--encoding utf-16le", _bed.Refusal(Encoding.Unicode.GetBytes(Clean)));
        Assert.All([Encoding.Latin1, Encoding.Unicode], said
            => Assert.Equal(s_rows, _bed.Read(said.GetBytes(Clean), FileBed.ById with { Encoding = said })));
    }

    [Theory]
    [InlineData("Id,v\n1,2", "no column `id`, but there is `Id`: use dyna import --rename 'Id=id'")]
    [InlineData("Sales\n\nid;v\n1;2",
        "line 3 has the key `id`, but line 1 does not: if the lines above the header are a title, "
        + "use dyna import --header-line 3")]
    [InlineData("id, v\n1, 2", "--trim")]
    [InlineData("1,2\n3,4", "--columns")]
    [InlineData("id,v,v\n1,2,3", "the column `v` twice")]
    public void What_is_ambiguous_is_told_with_its_option(string text, string message)
        => Assert.Contains(message, _bed.Refusal(FileBed.Bytes(text)));

    [Fact]
    public void Options_settle_it() => Assert.Equal(s_rows, _bed.Read(
        "Sales\n\n Id , v\n007, 'é,\n''b'''\n2",
        FileBed.ById with { HeaderLine = 3, Trims = true, TakesShortRows = true, Renames = One("Id", "id") }));

    [Theory]
    [InlineData("1.234,50", null, "2: `1.234,50` in the column `id` is not a number")]
    [InlineData("1.234", null, "2: `1.234` in the column `id` may be thousands or a fraction")]
    [InlineData("1.234,50", ',', "{'id':{'N':'1234.50'}}")]
    [InlineData("1,234.50", '.', "{'id':{'N':'1234.50'}}")]
    [InlineData("1.5", ',', "2: `1.5` in the column `id` is not a number")]
    public void A_number_is_read_only_as_it_is_said(string number, char? mark, string row) => Assert.StartsWith(
        row, _bed.Read($"id;v\n{number};", FileBed.ById with { Decimal = mark, Types = One("id", "N") })[0]);

    [Theory(Explicit = true)]
    [Trait("Suite", "properties")]
    [InlineData(1)]
    [InlineData(300_000)]
    public void Reading_goes_on_behind_the_line_of_a_quote_that_never_ends(int rows)
    {
        string[] read = _bed.Read("id,v\r\n1,'open\r\n" + string.Concat(Enumerable.Repeat("2,two\r\n", rows)) + "3");
        Assert.StartsWith("2: a quote that begins here is never closed", read[0]);
        Assert.Equal(rows, read.Count(static row => row == "{'id':{'S':'2'},'v':{'S':'two'}}"));
        Assert.StartsWith($"{rows + 3}: the row has 1 cells, but the header has 2", read[^1]);
    }

    [Theory(Explicit = true)]
    [Trait("Suite", "properties")]
    [InlineData("id\n", "\nb")]
    [InlineData("{'id':'", "'}\n{'id':'b'}")]
    public void HazardR24_A_row_of_half_a_gigabyte_takes_no_more_memory_than_a_row_may(string before, string after)
    {
        byte[] piece = GZip(Encoding.ASCII.GetBytes(new string('a', 8 << 20)));
        IEnumerable<byte> middle = Enumerable.Repeat(piece, 64).SelectMany(static bytes => bytes);
        byte[] bomb = [.. GZip(FileBed.Bytes(before)), .. middle, .. GZip(FileBed.Bytes(after))];
        long allocated = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(["{'id':{'S':'b'}}"], _bed.Read(bomb)[1..]);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 40 << 20);
    }

    private static Dictionary<string, string> One(string key, string value) => new() { [key] = value };

    private static byte[] GZip(byte[] bytes)
    {
        using MemoryStream packed = new();
        using (GZipStream stream = new(packed, CompressionLevel.Optimal))
        {
            stream.Write(bytes);
        }

        return packed.ToArray();
    }
}
