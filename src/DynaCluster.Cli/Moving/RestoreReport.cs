using System.Text.Json.Nodes;
using DynaCluster.Cli.Views;

namespace DynaCluster.Cli.Moving;

/// <summary>What the restore of a lost cluster has restored, and what it has left out.</summary>
/// <param name="output">Gets each line at once.</param>
internal sealed class RestoreReport(bool allowsMissing, Action<string> output)
{
    private readonly List<LeftOut> _leftOut = [];
    private readonly List<string> _notes = [];
    private readonly List<JsonNode> _tables = [];

    public bool Succeeded => !_leftOut.Exists(Fails);

    public IEnumerable<string> Warnings { get; set; } = [];

    public void Note(string text)
    {
        _notes.Add(text);
        output(text);
    }

    public void AddTable(string name, long items, string origin)
    {
        _tables.Add(new JsonObject { ["name"] = name, ["items"] = items, ["source"] = origin });
        output($"{name}: {items:N0} items {origin}.");
    }

    public void Add(params IEnumerable<LeftOut> parts)
    {
        foreach (LeftOut part in parts)
        {
            _leftOut.Add(part);
            if (part.Kind != LeftOutKind.Failed)
            {
                output(part.Command is null ? part.Reason : $"{part.Reason} Run: {part.Command}");
            }
        }
    }

    /// <summary>The error for a restore that has not succeeded.</summary>
    public string Failure() => string.Join(
        Environment.NewLine,
        _leftOut.Where(static part => part.Kind == LeftOutKind.Failed).Select(static part => part.Reason).Concat(
            _leftOut.Where(Fails).Select(static part => part.Kind).Distinct().Order().Select(static kind => kind switch
            {
                LeftOutKind.Failed => "Correct the cause, then run the same command again.",
                LeftOutKind.Missing => "Some data is missing; see the output. To accept that, add --allow-missing.",
                _ => "Some settings were not restored; see the output. Add them, then run the same command again.",
            })));

    public JsonObject ToJson(string cluster) => new()
    {
        ["cluster"] = cluster,
        ["succeeded"] = Succeeded,
        ["tables"] = BackupView.ArrayOf(_tables),
        ["leftOut"] = BackupView.ArrayOf(_leftOut.Select(part => new JsonObject
        {
            ["kind"] = $"{part.Kind}".ToLowerInvariant(),
            ["table"] = part.Table,
            ["reason"] = part.Reason,
            ["command"] = part.Command,
            ["fails"] = Fails(part),
        })),
        ["notes"] = BackupView.ArrayOf(_notes.Select(static note => (JsonNode)note)),
        ["warnings"] = BackupView.ArrayOf(Warnings.Select(static warning => (JsonNode)warning)),
    };

    private bool Fails(LeftOut part)
        => part.Kind != LeftOutKind.Inactive && !(allowsMissing && part.Kind == LeftOutKind.Missing);
}

/// <param name="Table">Null if it concerns the whole cluster.</param>
/// <param name="Command">The command that adds it, if there is one.</param>
internal sealed record LeftOut(LeftOutKind Kind, string? Table, string Reason, string? Command = null);

/// <summary>The names appear in the JSON output.</summary>
internal enum LeftOutKind
{
    Failed,

    /// <summary>The archive does not have a table, or may lack its newest state.</summary>
    Missing,
    Setting,

    /// <summary>A setting that a restore never activates, such as one that reaches outside the cluster.</summary>
    Inactive,
}
