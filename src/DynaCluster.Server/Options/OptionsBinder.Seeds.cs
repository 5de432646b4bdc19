namespace DynaCluster.Server.Options;

public sealed partial class OptionsBinder
{
    private ServerOptions WithSeeds(ServerOptions options, string workingFolder)
    {
        string[] paths = values.Find(OptionTable.Seed)?.Split(',') ?? [];
        List<string> seeds = [];
        for (int first = 0, count; first < paths.Length; first += count)
        {
            // A comma belongs to a path if that path exists.
            string Joined(int parts) => Path.GetFullPath(string.Join(',', paths, first, parts).Trim(), workingFolder);
            count = Enumerable.Range(1, paths.Length - first).LastOrDefault(parts => Path.Exists(Joined(parts)), 1);
            seeds.Add(Joined(count));
        }

        if (paths.Any(string.IsNullOrWhiteSpace))
        {
            Fault(OptionTable.Seed, "must name files or directories, separated by commas");
        }

        Dictionary<string, string> parameters = [];
        string? last = null;
        foreach (string part in values.Find(OptionTable.SeedParameters)?.Split(',') ?? [])
        {
            if (part.Split('=', 2) is [{ Length: > 0 } name, var value])
            {
                parameters[last = name.Trim()] = value;
            }
            else if (last is not null)
            {
                parameters[last] += "," + part; // the value is a list
            }
            else
            {
                Fault(OptionTable.SeedParameters, "must have the form NAME=VALUE,NAME=VALUE");
                break;
            }
        }

        return options with { Seeds = seeds, SeedParameters = parameters };
    }
}
