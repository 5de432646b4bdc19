using System.Globalization;
using DynaCluster.Expressions.PartiQl;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Router.PartiQl;

/// <summary>Projects an item for a SELECT: each path's value is returned under the last name in the path.</summary>
internal static class StatementPaths
{
    public static AttributeMap Project(AttributeMap item, IReadOnlyList<StatementPath> paths)
    {
        if (paths.Count == 0)
        {
            return item;
        }

        AttributeMap shown = new();
        foreach (StatementPath path in paths)
        {
            if (Find(item, path) is { } value)
            {
                shown[NameOf(path)] = value;
            }
        }

        return shown;
    }

    /// <summary>What a SELECT in a transaction shows: each path inside its parents, as in a projection.</summary>
    public static AttributeMap Prune(AttributeMap item, IReadOnlyList<StatementPath> paths)
        => paths.Count == 0 ? item : Prune(new AttributeValue { M = item }, paths, depth: 0)?.M ?? new AttributeMap();

    /// <summary>Finds a name under which <see cref="Project"/> would show two paths.</summary>
    /// <param name="mayRepeat">A path that is repeated counts once.</param>
    public static string? FindDuplicateName(IReadOnlyList<StatementPath> paths, bool mayRepeat) => paths
        .GroupBy(NameOf, StringComparer.Ordinal)
        .FirstOrDefault(same => same.Skip(1).Any(path => !mayRepeat || !path.Steps.SequenceEqual(same.First().Steps)))
        ?.Key;

    /// <param name="paths">Those that lead through the value, whose first steps have been taken.</param>
    /// <returns>Null if none of them exists.</returns>
    private static AttributeValue? Prune(AttributeValue value, IEnumerable<StatementPath> paths, int depth)
    {
        if (paths.Any(path => path.Steps.Count == depth))
        {
            return value;
        }

        AttributeMap map = new();
        AttributeList list = new();
        foreach (IGrouping<(string? Name, int Index), StatementPath> step in paths
            .GroupBy(path => path.Steps[depth]).OrderBy(static step => step.Key.Index))
        {
            if (Child(value, step.Key) is not { } child || Prune(child, step, depth + 1) is not { } kept)
            {
                continue;
            }

            if (step.Key.Name is { } name)
            {
                map[name] = kept;
            }
            else
            {
                list.Values.Add(kept);
            }
        }

        return map.Values.Count > 0 ? new() { M = map } : list.Values.Count > 0 ? new() { L = list } : null;
    }

    /// <summary>With the indexes behind it: a.b[0] is b[0].</summary>
    private static string NameOf(StatementPath path)
    {
        int last = path.Steps.Count - 1;
        while (path.Steps[last].Name is null)
        {
            last--;
        }

        return path.Steps[last].Name + string.Concat(path.Steps.Skip(last + 1).Select(
            static step => string.Create(CultureInfo.InvariantCulture, $"[{step.Index}]")));
    }

    private static AttributeValue? Find(AttributeMap item, StatementPath path)
        => path.Steps.Aggregate((AttributeValue?)new AttributeValue { M = item }, Child);

    private static AttributeValue? Child(AttributeValue? value, (string? Name, int Index) step) => step.Name is { } name
        ? value?.M?.Values.GetValueOrDefault(name)
        : value?.L?.Values.ElementAtOrDefault(step.Index);
}
