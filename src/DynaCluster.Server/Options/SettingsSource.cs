using System.CommandLine;

namespace DynaCluster.Server.Options;

/// <summary>Binds the settings as the next start of this process would. Not thread-safe.</summary>
public sealed class SettingsSource
{
    /// <summary>The unit of a node sets this variable to the path of its EnvironmentFile.</summary>
    private const string EnvironmentFileVariable = "DYNACLUSTER_ENVIRONMENT_FILE";

    private readonly ServerCommand _command;
    private readonly ParseResult _parsed;
    private readonly string? _file = Environment.GetEnvironmentVariable(EnvironmentFileVariable);

    /// <summary>The variables that did not come from that file.</summary>
    private readonly KeyValuePair<string, string>[] _inherited;

    private readonly bool _canBindAgain;

    public SettingsSource(ServerCommand command, ParseResult parsed)
    {
        (_command, _parsed, _canBindAgain) = (command, parsed, command.CanBindAgain(parsed));
        _inherited = [.. ServerCommand.EnvironmentVariables().ExceptBy(ReadFile().Keys, static one => one.Key)];
    }

    /// <returns>Null if the settings came from a pipe.</returns>
    /// <exception cref="StartRefusedException">They are invalid now.</exception>
    public ServerOptions? BindAgain()
    {
        Dictionary<string, string> file = ReadFile();
        return _canBindAgain
            ? _command.Bind(_parsed, _inherited.Where(one => !file.ContainsKey(one.Key)).Concat(file))
            : null;
    }

    /// <summary>Reads the lines NAME=VALUE of systemd.exec(5). If only root may read the file, its changes stay
    /// unknown.</summary>
    private Dictionary<string, string> ReadFile()
    {
        Dictionary<string, string> variables = [];
        try
        {
            foreach (string line in File.Exists(_file) ? File.ReadAllLines(_file) : [])
            {
                if (line.Split('=', 2, StringSplitOptions.TrimEntries) is [var name, var value]
                    && name.StartsWith(OptionDefinition.EnvironmentPrefix, StringComparison.OrdinalIgnoreCase))
                {
                    variables[name] = value is ['\'', .. var quoted, '\''] ? quoted : value;
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }

        return variables;
    }
}
