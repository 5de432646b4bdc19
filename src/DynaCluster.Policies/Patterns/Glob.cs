using System.Text;

namespace DynaCluster.Policies.Patterns;

/// <summary>
/// A pattern with the wildcards * and ?. It never backtracks: each segment between two stars is matched at its leftmost
/// position, so the time is linear in the length of the text.
/// </summary>
internal sealed class Glob
{
    private readonly Segment[] _segments;

    private Glob(Segment[] segments) => _segments = segments;

    /// <summary>The text before the first wildcard.</summary>
    public string Prefix => _segments[0].Text[..(_segments[0].AnyAt is [var first, ..] ? first : ^0)];

    public bool HasWildcard => _segments.Length > 1 || _segments[0].AnyAt.Length > 0;

    /// <summary>The length of the longest segment that must be searched for.</summary>
    public int InnerLengthMax => _segments.Skip(1).SkipLast(1).Select(static one => one.Text.Length).Append(0).Max();

    /// <param name="parts">Pieces of the pattern. Wildcards in a literal piece stand for themselves.</param>
    public static Glob Of(IEnumerable<(string Text, bool IsLiteral)> parts)
    {
        List<Segment> segments = [];
        StringBuilder text = new();
        List<int> anyAt = [];
        foreach ((string part, bool isLiteral) in parts)
        {
            foreach (char next in part)
            {
                if (next == '*' && !isLiteral)
                {
                    segments.Add(new Segment(text.ToString(), [.. anyAt]));
                    text.Clear();
                    anyAt.Clear();
                    continue;
                }

                if (next == '?' && !isLiteral)
                {
                    anyAt.Add(text.Length);
                }

                text.Append(next);
            }
        }

        return new Glob([.. segments, new Segment(text.ToString(), [.. anyAt])]);
    }

    public bool Matches(ReadOnlySpan<char> text)
    {
        (Segment first, Segment last) = (_segments[0], _segments[^1]);
        if (_segments.Length == 1)
        {
            return text.Length == first.Text.Length && first.Starts(text);
        }

        if (text.Length < first.Text.Length + last.Text.Length || !first.Starts(text)
            || !last.Starts(text[^last.Text.Length..]))
        {
            return false;
        }

        text = text[first.Text.Length..^last.Text.Length];
        foreach (Segment inner in _segments.AsSpan(1..^1))
        {
            int at = inner.FindIn(text);
            if (at < 0)
            {
                return false;
            }

            text = text[(at + inner.Text.Length)..];
        }

        return true;
    }

    /// <summary>Whether some text of a shape matches.</summary>
    /// <param name="shape">Literal text, in which # stands for a name without slashes, and % for any text. Neither is
    /// empty.</param>
    public bool MayMatch(string shape)
    {
        int[] positions = [0];
        foreach ((int number, Segment segment) in _segments.Index())
        {
            if (number > 0 && positions.Length > 0)
            {
                positions = [.. Enumerable.Range(positions.Min(), shape.Length - positions.Min() + 1)];
            }

            for (int at = 0; at < segment.Text.Length && positions.Length > 0; at++)
            {
                (char next, bool isAny) = (segment.Text[at], Array.BinarySearch(segment.AnyAt, at) >= 0);
                bool isOfName = isAny || char.IsAsciiLetterOrDigit(next) || "_-.:+=,@".Contains(next);
                int[] After(int from) => shape[from] == '%' || (shape[from] == '#' && isOfName) ? [from, from + 1]
                    : isAny || shape[from] == next ? [from + 1]
                    : [];
                positions = [.. positions.Where(from => from < shape.Length).SelectMany(After).Distinct()];
            }
        }

        return positions.Contains(shape.Length);
    }

    /// <param name="AnyAt">The ascending positions that match any character.</param>
    private readonly record struct Segment(string Text, int[] AnyAt)
    {
        /// <param name="text">At least as long as the segment.</param>
        public bool Starts(ReadOnlySpan<char> text)
        {
            int from = 0;
            foreach (int any in AnyAt)
            {
                if (!text[from..any].SequenceEqual(Text.AsSpan(from..any)))
                {
                    return false;
                }

                from = any + 1;
            }

            return text[from..].StartsWith(Text.AsSpan(from));
        }

        public int FindIn(ReadOnlySpan<char> text)
        {
            if (AnyAt.Length == 0)
            {
                return text.IndexOf(Text);
            }

            for (int at = 0; at + Text.Length <= text.Length; at++)
            {
                if (Starts(text[at..]))
                {
                    return at;
                }
            }

            return -1;
        }
    }
}
