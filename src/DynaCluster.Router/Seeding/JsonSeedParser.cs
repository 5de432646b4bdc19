using System.Text;
using System.Text.Json;
using DynaCluster.Files;

namespace DynaCluster.Router.Seeding;

/// <summary>Parses JSON, which may have comments and trailing commas, and keeps the position of each value.</summary>
internal sealed class JsonSeedParser(string file, byte[] text)
{
    public const int DepthMax = 100;

    private SeedPosition _position = new(file, 1, 1);
    private int _offset;

    public SeedNode Parse()
    {
        Utf8JsonReader json = new(text, new JsonReaderOptions
        {
            MaxDepth = DepthMax,
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        });
        try
        {
            json.Read();
            SeedNode root = ReadValue(ref json);
            json.Read(); // rejects further text
            return root;
        }
        catch (JsonException e)
        {
            throw new SeedPosition(file, (e.LineNumber ?? 0) + 1, (e.BytePositionInLine ?? 0) + 1)
                .Error("The JSON is invalid: " + InputException.Cut(e.Message.Split(" LineNumber")[0], 200));
        }
        catch (InvalidOperationException e)
        {
            throw Advance(json.TokenStartIndex).Error(e.Message); // half of a surrogate pair
        }
    }

    private static SeedNode LiteralOf(string text, SeedPosition at) => new(at) { Scalar = text, Literal = text };

    private SeedNode ReadValue(ref Utf8JsonReader json)
    {
        SeedPosition at = Advance(json.TokenStartIndex);
        SeedNode node = json.TokenType switch
        {
            JsonTokenType.StartObject => new(at) { Members = [] },
            JsonTokenType.StartArray => new(at) { Elements = [] },
            JsonTokenType.String => new(at) { Scalar = json.GetString() },
            JsonTokenType.Null => new(at),
            _ => LiteralOf(Encoding.UTF8.GetString(json.ValueSpan), at),
        };
        while (node.Elements is not null && json.Read() && json.TokenType != JsonTokenType.EndArray)
        {
            node.Elements.Add(ReadValue(ref json));
        }

        while (node.Members is not null && json.Read() && json.TokenType != JsonTokenType.EndObject)
        {
            string name = json.GetString() ?? "";
            json.Read();
            node.Add(name, ReadValue(ref json));
        }

        return node;
    }

    private SeedPosition Advance(long offset)
    {
        ReadOnlySpan<byte> passed = text.AsSpan(_offset..(int)offset);
        int lastBreak = passed.LastIndexOf((byte)'\n');
        long column = (lastBreak < 0 ? _position.Column : 1) + Encoding.UTF8.GetCharCount(passed[(lastBreak + 1)..]);
        _offset = (int)offset;
        return _position = new(file, _position.Line + passed.Count((byte)'\n'), column);
    }
}
