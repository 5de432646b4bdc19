namespace DynaCluster.Router.Seeding;

/// <summary>A directory that cdk synth has written: its stacks, and the files of their nested stacks.</summary>
internal sealed class CloudAssembly(string directory)
{
    private const string Manifest = "manifest.json";
    private const int StageDepthMax = 10;

    /// <summary>Also ends a template that includes itself, before the thread's stack does.</summary>
    private const int NestedMax = 500;

    private int _nested;

    /// <summary>The source of each file asset, by the hash that its URL contains.</summary>
    private Dictionary<string, string> Assets => field ??= Directory.GetFiles(directory, "*.assets.json")
        .Order(StringComparer.Ordinal)
        .SelectMany(static file => SeedFiles.Parse(file)["files"]?.AsObject() ?? [])
        .DistinctBy(static asset => asset.Key)
        .ToDictionary(static asset => asset.Key, static asset => asset.Value["source"]?["path"]?.Scalar ?? "");

    public static bool Is(string path)
        => File.Exists(Path.Join(path, Manifest)) && File.Exists(Path.Join(path, "cdk.out"));

    /// <summary>The top-level stacks, including those of stages.</summary>
    public IEnumerable<TemplateEvaluator> Stacks(SeedSettings settings, int depth = 0)
    {
        SeedNode manifest = SeedFiles.Parse(Path.Join(directory, Manifest));
        foreach (SeedNode artifact in manifest["artifacts"]?.AsObject().Values.ToArray() ?? [])
        {
            string PathIn(string property)
                => Path.Join(directory, artifact.Required("properties").Required(property).AsText());
            IEnumerable<TemplateEvaluator> stacks = artifact["type"]?.Scalar switch
            {
                "aws:cloudformation:stack"
                    => [new(SeedFiles.Parse(PathIn("templateFile")), settings) { Assembly = this }],
                "cdk:cloud-assembly" => depth < StageDepthMax
                    ? new CloudAssembly(PathIn("directoryName")).Stacks(settings, depth + 1)
                    : throw artifact.At.Error("The stages are nested too deeply. Run cdk synth again."),
                _ => [],
            };
            foreach (TemplateEvaluator stack in stacks)
            {
                yield return stack;
            }
        }
    }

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
