namespace DynaCluster.Router.Seeding;

/// <summary>A directory that cdk synth has written: its stacks, and the files of their nested stacks.</summary>
internal sealed class CloudAssembly(string directory)
{
    private const string Manifest = "manifest.json";
    private const int StageDepthMax = 10;

    /// <summary>Also ends a template that includes itself, before the thread's stack does.</summary>
    private const int NestedMax = 500;

    private readonly List<TemplateEvaluator> _stacks = [];
    private int _nested;

    /// <summary>The stack whose table is named after each logical ID. All stages share it.</summary>
    private Dictionary<string, TemplateEvaluator> Namesakes { get; init; } = [];

    /// <summary>The source of each file asset, by the hash that its URL contains.</summary>
    private Dictionary<string, string> Assets => field ??= Directory.GetFiles(directory, "*.assets.json")
        .Order(StringComparer.Ordinal)
        .SelectMany(static file => SeedFiles.Parse(file)["files"]?.AsObject() ?? [])
        .DistinctBy(static asset => asset.Key)
        .ToDictionary(static asset => asset.Key, static asset => asset.Value["source"]?["path"]?.Scalar ?? "");

    public static bool Is(string path)
        => File.Exists(Path.Join(path, Manifest)) && File.Exists(Path.Join(path, "cdk.out"));

    /// <summary>The top-level stacks, including those of stages.</summary>
    public List<TemplateEvaluator> ReadStacks(SeedSettings settings, int depth = 0)
    {
        SeedNode manifest = SeedFiles.Parse(Path.Join(directory, Manifest));
        foreach ((string id, SeedNode artifact) in manifest["artifacts"]?.AsObject() ?? [])
        {
            string PathIn(string property)
                => Path.Join(directory, artifact.Required("properties").Required(property).AsText());
            if (artifact["type"]?.Scalar == "aws:cloudformation:stack")
            {
                _stacks.Add(new(SeedFiles.Parse(PathIn("templateFile")), settings)
                {
                    Assembly = this,
                    StackName = artifact["properties"]?["stackName"]?.Scalar ?? id,
                });
            }
            else if (artifact["type"]?.Scalar == "cdk:cloud-assembly")
            {
                CloudAssembly stage = new(PathIn("directoryName")) { Namesakes = Namesakes };
                _stacks.AddRange(depth < StageDepthMax
                    ? stage.ReadStacks(settings, depth + 1)
                    : throw artifact.At.Error("The stages are nested too deeply. Run cdk synth again."));
            }
        }

        return _stacks;
    }

    /// <returns>Null if no top-level stack exports the name.</returns>
    public string? FindExport(string name) => (
        from stack in _stacks
        from output in stack.Template["Outputs"]?.AsObject().Values.ToArray() ?? []
        where output["Export"]?["Name"]?.Scalar == name
        select stack.Evaluate(output["Value"])?.Scalar).FirstOrDefault();

    /// <summary>Logical IDs are unique only within a stack, so later tables get their stack's name as a prefix.
    /// </summary>
    public string NameTable(TemplateEvaluator stack, string id)
        => Namesakes.TryAdd(id, stack) || Namesakes[id] == stack ? id : $"{stack.StackName}-{id}";

    /// <param name="stack">A resource of the type AWS::CloudFormation::Stack.</param>
    /// <returns>Null if its template is not in the directory.</returns>
    public SeedNode? ReadNested(SeedNode stack)
    {
        string? name = stack["Metadata"]?["aws:asset:path"]?.Scalar ?? TextsIn(stack["Properties"]?["TemplateURL"])
            .Select(text => Assets.GetValueOrDefault(Path.GetFileNameWithoutExtension(text)))
            .LastOrDefault(static source => source is not null);
        return name is null || !File.Exists(Path.Join(directory, name)) ? null
            : ++_nested <= NestedMax ? SeedFiles.Parse(Path.Join(directory, name))
            : throw stack.At.Error($"There are more than {NestedMax} nested stacks. Pass single templates instead.");
    }

    /// <summary>A URL may be joined from parts that need a deployed stack.</summary>
    private static IEnumerable<string> TextsIn(SeedNode? node) => node?.Scalar is { } text
        ? [text]
        : (node?.Elements ?? node?.Members?.Values.ToList() ?? []).SelectMany(TextsIn);
}
