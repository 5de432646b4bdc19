using DynaCluster.Router.Seeding;

namespace DynaCluster.Tests.Router.Seeding;

/// <summary>A directory of seed files, and the settings with which it is read.</summary>
public abstract class SeedFolder : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    protected Dictionary<string, string> Parameters { get; } = [];

    protected Dictionary<string, string> Variables { get; } = [];

    protected List<string> Warnings { get; } = [];

    public void Dispose()
    {
        Directory.Delete(_folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    private protected static string ItemsOf(SeedTable table)
        => string.Concat(table.Rows.Select(static row => row.Json.ToStringUtf8())).Replace('"', '\'');

    private protected SeedTable[] Read(params (string Name, string Text)[] files)
    {
        foreach ((string name, string text) in files)
        {
            string path = Path.Combine(_folder, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }

        SeedSettings settings = new(new(), Parameters, Warnings.Add) { Environment = Variables.GetValueOrDefault };
        return [.. Seed.Read([_folder], settings).Tables.Values];
    }

    protected string ErrorOf(params (string Name, string Text)[] files)
        => Assert.Throws<SeedException>(() => Read(files)).Message;
}
