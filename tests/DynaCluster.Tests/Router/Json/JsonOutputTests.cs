using System.Buffers;
using System.Text;
using System.Text.Json;
using DynaCluster.Router.Json;

namespace DynaCluster.Tests.Router.Json;

public sealed class JsonOutputTests
{
    [Theory]
    [InlineData("\"")]
    [InlineData("\\")]
    [InlineData("\u001f")]
    [InlineData("\u00e9")]
    public void A_character_is_written_correctly_at_every_place_of_a_text_and_of_the_buffer(string character)
    {
        ArrayBufferWriter<byte> buffer = new();
        JsonOutput output = new(buffer);
        string[] texts = [.. Enumerable.Range(0, 50).SelectMany(
            length => Enumerable.Range(0, length + 1).Select(at => new string('a', length).Insert(at, character)))];
        output.Byte((byte)'[');
        foreach (string text in texts)
        {
            output.String(Encoding.UTF8.GetBytes(text));
            output.Raw(", "u8);
        }

        output.Raw("\"\"]"u8);
        output.Flush();
        Assert.Equal([.. texts, ""], JsonSerializer.Deserialize<List<string>>(buffer.WrittenSpan));
    }
}
