namespace DynaCluster.Router.Http;

/// <summary>
/// Generates request ids in DynamoDB's format: 52 base32 characters (RFC 4648, 7). A counter makes them unique within a
/// process, and the seed makes them differ between processes. Not secret. Thread-safe.
/// </summary>
public sealed class RequestIds(Random random)
{
    public const int Length = 52;

    private const string Alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUV";
    private const int CharacterBits = 5;
    private const int WordCharacters = 13; // the last character encodes the remaining four bits
    private const int Words = Length / WordCharacters;
    private const ulong Step = 0x9E3779B97F4A7C15;

    private readonly ulong _seed = unchecked((ulong)random.NextInt64(long.MinValue, long.MaxValue));
    private long _counter;

    public string Next()
        => string.Create(Length, unchecked(_seed + ((ulong)Interlocked.Increment(ref _counter) * Words * Step)), Fill);

    private static void Fill(Span<char> target, ulong state)
    {
        ulong word = 0;
        for (int i = 0; i < target.Length; i++)
        {
            if (i % WordCharacters == 0)
            {
                word = Mix(ref state);
            }

            target[i] = Alphabet[(int)(word % (ulong)Alphabet.Length)];
            word >>= CharacterBits;
        }
    }

    // SplitMix64: one word of well mixed bits per step of the state.
    private static ulong Mix(ref ulong state)
    {
        unchecked
        {
            state += Step;
            ulong word = state;
            word = (word ^ (word >> 30)) * 0xBF58476D1CE4E5B9;
            word = (word ^ (word >> 27)) * 0x94D049BB133111EB;
            return word ^ (word >> 31);
        }
    }
}
