using System.IO.Compression;
using System.Text;
using DynaCluster.Files.Bulk;

namespace DynaCluster.Tests.Files.Bulk;

public sealed class BulkRecordReaderTests
{
    private const string Record = """{"Item":{"pk":{"S":"é"}}}""";

    [Theory]
    [InlineData("{\"Item\":{},\"Item\":{}}", "exactly once")]
    [InlineData("{\"ConditionExpression\":\"a\"}", "exactly once")]
    [InlineData("{\"Item\":null}", "Item must be an object")]
    [InlineData("{\"pk\":{\"S\":\"a\"}}", "`pk` is unknown")]
    [InlineData("[{\"Item\":{}}]", "must be an object")]
    [InlineData("{\"Item\":{\"pk\":", "line 2 cannot be parsed")]
    public void A_malformed_record_is_an_error(string text, string reason)
    {
        List<BulkRecord> records = Read(Encoding.UTF8.GetBytes($"{Record}\n{text}\n"));
        Assert.Equal([false, true], records.Select(static one => one.IsLast));
        Assert.Contains(reason, records[1].Error);
    }

    [Theory]
    [InlineData("DYNAMODB_JSON", $$"""{"other":{ } } {{Record}}""")]
    [InlineData("DYNAMODB_JSON", $$"""{"Item":nope}{{Record}}""")]
    [InlineData("ION", "{other:{}} $ion_1_0 {Item:{pk:1.}}")]
    public void An_error_leaves_the_later_records_of_its_line_unread(string format, string line)
    {
        BulkRecord failed = Assert.Single(Read(Encoding.UTF8.GetBytes(line), format: format));
        Assert.Equal((false, 0), (failed.IsLast, failed.End));
    }

    [Theory]
    [InlineData("", 2, true)]
    [InlineData("XX", 1, false)]
    public void Bytes_between_the_members_of_a_GZIP_object_are_damage(string between, int valid, bool isWhole)
    {
        using MemoryStream member = new();
        using (GZipStream gzip = new(member, CompressionLevel.Fastest, leaveOpen: true))
        {
            gzip.Write(Encoding.UTF8.GetBytes(Record));
        }

        List<BulkRecord> records =
            Read([.. member.ToArray(), .. Encoding.UTF8.GetBytes(between), .. member.ToArray()], "GZIP");
        Assert.Equal(
            (2, valid, isWhole), (records.Count, records.Count(static one => one.Error is null), records[^1].IsLast));
    }

    [Fact]
    public void Text_that_is_not_UTF8_is_an_error()
        => Assert.Contains("not UTF-8", Assert.Single(Read(Encoding.Latin1.GetBytes(Record))).Error);

    [Theory]
    [InlineData("utf-16", "")]
    [InlineData("utf-16", "\uFEFF")]
    [InlineData("utf-16BE", "")]
    [InlineData("utf-16BE", "\uFEFF")]
    public void Text_in_UTF16_is_named(string encoding, string mark) => Assert.Contains(
        "seems to be UTF-16", Assert.Single(Read(Encoding.GetEncoding(encoding).GetBytes(mark + Record))).Error);

    [Fact]
    public void Records_of_any_size_are_found_across_the_ends_of_the_window()
    {
        string[] texts = [.. Enumerable.Range(0, 900).Select(n => Record.Replace("é", new string('x', n * n % 3001)))];
        texts[500] = Record.Replace("é", new string('x', 700_000));
        byte[] file = Encoding.UTF8.GetBytes(string.Join("\r\n", texts));
        List<BulkRecord> records = Read(file);
        Assert.Equal(texts, records.Select(static one => Encoding.UTF8.GetString(one.Json)));
        Assert.Equal((file.Length, true), (records[^1].End, records[^1].IsLast));
    }

    [Fact]
    public void The_records_before_the_damage_of_a_compressed_object_are_read()
    {
        using MemoryStream file = new();
        using (GZipStream gzip = new(file, CompressionLevel.NoCompression, leaveOpen: true))
        {
            gzip.Write(Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(Record, 3))));
        }

        List<BulkRecord> records = Read(file.ToArray()[..^20], compression: "GZIP");
        Assert.Equal([false, false, true], records.Select(static one => one.Error is not null));
        Assert.StartsWith("The object is not valid GZIP", records[2].Error);
        Assert.False(records[2].IsLast);
    }

    [Theory]
    [InlineData("GZIP")]
    [InlineData("ZSTD")]
    public void The_stated_compression_is_not_guessed(string compression) => Assert.Contains(
        $"not valid {compression}", Assert.Single(Read(Encoding.UTF8.GetBytes(Record), compression)).Error);

    [Theory]
    [InlineData("1.", "1", false)]
    [InlineData("15d-1", "15E-1", false)]
    [InlineData("1", "1", true)]
    [InlineData("1.5e0", "1.5E0", true)]
    public void An_Ion_record_becomes_DynamoDB_JSON(string ion, string number, bool isNonDecimal)
    {
        BulkRecord record = Assert.Single(
            Read(Encoding.UTF8.GetBytes($"$ion_1_0 {{Item:{{n:{ion}}}}} // end"), format: "ION"));
        Assert.Equal(
            ($$$$"""{"Item":{"n":{"N":"{{{{number}}}}"}}}""", isNonDecimal),
            (Encoding.UTF8.GetString(record.Json), record.HasNonDecimal));
    }

    private static List<BulkRecord> Read(byte[] file, string compression = "NONE", string format = "DYNAMODB_JSON")
    {
        using BulkRecordReader reader =
            new(new MemoryStream(file), new() { InputFormat = format, InputCompressionType = compression });
        List<BulkRecord> records = [];
        while (records is not [.., { Error: not null }] && reader.Next() is { } record)
        {
            records.Add(record);
        }

        return records;
    }
}
