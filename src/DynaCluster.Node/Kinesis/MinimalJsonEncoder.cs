using System.Buffers;
using System.Text.Encodings.Web;

namespace DynaCluster.Node.Kinesis;

/// <summary>Escapes only what JSON requires. The encoders of .NET also escape characters such as emoji, which triples
/// their size.</summary>
internal sealed unsafe class MinimalJsonEncoder : JavaScriptEncoder
{
    private static readonly SearchValues<char> s_escaped =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(static code => (char)code), '"', '\\']);

    private static readonly SearchValues<byte> s_escapedUtf8 =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(static code => (byte)code), (byte)'"', (byte)'\\']);

    public override int MaxOutputCharactersPerInputCharacter
        => UnsafeRelaxedJsonEscaping.MaxOutputCharactersPerInputCharacter;

    public override bool WillEncode(int unicodeScalar) => unicodeScalar is < ' ' or '"' or '\\';

    public override int FindFirstCharacterToEncode(char* text, int textLength)
        => new ReadOnlySpan<char>(text, textLength).IndexOfAny(s_escaped);

    public override int FindFirstCharacterToEncodeUtf8(ReadOnlySpan<byte> utf8Text)
        => System.Text.Unicode.Utf8.IsValid(utf8Text)
            ? utf8Text.IndexOfAny(s_escapedUtf8)
            : base.FindFirstCharacterToEncodeUtf8(utf8Text);

    public override bool TryEncodeUnicodeScalar(
        int unicodeScalar, char* buffer, int bufferLength, out int numberOfCharactersWritten)
        => UnsafeRelaxedJsonEscaping.TryEncodeUnicodeScalar(
            unicodeScalar, buffer, bufferLength, out numberOfCharactersWritten);
}
