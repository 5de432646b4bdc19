using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace DynaCluster.Router.Seeding;

/// <summary>Parses one YAML document. CloudFormation's short forms, such as !Sub, become their long forms.</summary>
internal sealed class YamlSeedParser(string file, string text)
{
    /// <summary>Aliases can make a small file describe a huge or a very deep value.</summary>
    private const long ExpandedSizeMax = 16 << 20;

    private readonly Parser _parser = new(new StringReader(text));
    private readonly Dictionary<AnchorName, SeedNode> _anchors = [];
    private long _expandedSize;

    private SeedPosition Position => new(file, _parser.Current?.Start.Line ?? 1, _parser.Current?.Start.Column ?? 1);

    public SeedNode Parse()
    {
        try
        {
            _parser.Consume<StreamStart>();
            SeedNode root = _parser.TryConsume<DocumentStart>(out _)
                ? ReadValue(depth: 0)
                : throw Position.Error("The file is empty.");
            _parser.Consume<DocumentEnd>();
            return _parser.Accept<StreamEnd>(out _) ? root : throw Position.Error("Put each document in its own file.");
        }
        catch (YamlException e)
        {
            throw FindTab(e.Start.Line, Math.Max(e.End.Line, Position.Line))
                ?? new SeedPosition(file, e.Start.Line, e.Start.Column).Error("The YAML is invalid: " + e.Message);
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException)
        {
            throw FindTab(Position.Line, Position.Line)
                ?? Position.Error("The YAML after this position is invalid. Check its brackets and indentation.");
        }
    }

    private SeedNode ReadValue(int depth)
    {
        SeedPosition at = Position;
        CheckLimits(depth);
        if (_parser.TryConsume<AnchorAlias>(out AnchorAlias? alias))
        {
            SeedNode target = _anchors.GetValueOrDefault(alias.Value)
                ?? throw at.Error($"Define the anchor &{alias.Value} before this alias.");
            CountExpansion(target, depth);
            return target;
        }

        NodeEvent start = _parser.Consume<NodeEvent>();
        SeedNode node = start is Scalar scalar ? YamlScalars.Read(scalar, at)
            : start is MappingStart ? ReadMapping(at, depth)
            : new(at) { Elements = [] };
        while (node.Elements is not null && !_parser.TryConsume<SequenceEnd>(out _))
        {
            node.Elements.Add(ReadValue(depth + 1));
        }

        if (start.Tag is { IsEmpty: false, Value: ['!', _, ..] tag })
        {
            node = node.NewObject((tag is "!Ref" or "!Condition" ? tag[1..] : "Fn::" + tag[1..], node));
        }

        return start.Anchor.IsEmpty ? node : _anchors[start.Anchor] = node;
    }

    private SeedNode ReadMapping(SeedPosition at, int depth)
    {
        SeedNode node = new(at) { Members = [] };
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            node.Add(_parser.Consume<Scalar>().Value, ReadValue(depth + 1));
        }

        if (node.Members.Remove("<<", out SeedNode? merged))
        {
            foreach ((string name, SeedNode value) in (merged.Elements ?? [merged]).SelectMany(one => one.AsObject()))
            {
                node.Members.TryAdd(name, value);
            }
        }

        return node;
    }

    /// <summary>The parser reports a tab at the token before it, or at an earlier line.</summary>
    private SeedException? FindTab(long from, long to)
    {
        long number = 0;
        foreach (ReadOnlySpan<char> line in text.AsSpan().EnumerateLines())
        {
            ReadOnlySpan<char> content = line.TrimStart(" \t");
            if (++number < from || content is [] or ['#', ..])
            {
                continue;
            }

            if (line[..^content.Length].IndexOf('\t') is >= 0 and var column)
            {
                return new SeedPosition(file, number, column + 1)
                    .Error("The YAML is invalid: this line is indented with a tab. Use spaces.");
            }

            if (number > to)
            {
                break;
            }
        }

        return null;
    }

    private void CountExpansion(SeedNode node, int depth)
    {
        _expandedSize += 16 + (node.Scalar?.Length ?? node.Members?.Keys.Sum(static name => name.Length) ?? 0);
        CheckLimits(depth);
        foreach (SeedNode child in node.Members?.Values.AsEnumerable() ?? node.Elements ?? [])
        {
            CountExpansion(child, depth + 1);
        }
    }

    private void CheckLimits(int depth)
    {
        if (depth > JsonSeedParser.DepthMax || _expandedSize > ExpandedSizeMax)
        {
            throw Position.Error($"The values are nested more than {JsonSeedParser.DepthMax} levels deep, or their "
                + $"aliases expand to more than {ExpandedSizeMax >> 20} MiB. Simplify the file.");
        }
    }
}
