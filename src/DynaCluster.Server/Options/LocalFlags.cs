namespace DynaCluster.Server.Options;

/// <summary>The words of a command line that are DynamoDB Local's, or those of the JVM that would run it.</summary>
public sealed class LocalFlags
{
    public const string InMemory = "-inMemory";
    public const string SharedDb = "-sharedDb";
    public const string DbPath = "-dbPath";
    public const string Port = "-port";
    public const string Cors = "-cors";
    public const string Jar = "-jar";

    private static readonly string[] s_withValue = [DbPath, Port, Cors, Jar];
    private static readonly string[] s_withoutEffect = ["-delayTransientStatuses", "-optimizeDbBeforeStartup"];
    private static readonly string[] s_switches = [InMemory, SharedDb, "-disableTelemetry", .. s_withoutEffect];

    /// <summary>Only these select local mode when they have two dashes. The others look like the server's options.
    /// </summary>
    private static readonly string[] s_unmistakable = [InMemory, SharedDb, DbPath];

    private static readonly string[] s_jvmWithValue =
        ["--enable-native-access", "--add-opens", "--add-exports", "--add-modules", "--sun-misc-unsafe-memory-access"];

    private readonly Dictionary<string, string> _given = [];
    private readonly List<string> _jvmOptions = [];
    private readonly List<string> _others = [];
    private readonly List<string> _faults = [];

    /// <param name="isInImage">There, local mode is open to the network, so a mistyped --port must not select it.
    /// </param>
    public LocalFlags(IReadOnlyList<string> words, bool isInImage)
    {
        IsInImage = isInImage;
        List<string> found = [];
        for (int at = 0; at < words.Count; at++)
        {
            string word = words[at];
            bool hasTwoDashes = word.StartsWith("--", StringComparison.Ordinal);
            if (hasTwoDashes && (IsServerOption(word.Split('=')[0]) || (at > 0 && NeedsValue(words[at - 1]))))
            {
                _others.Add(word);
            }
            else if (Take(words, ref at, hasTwoDashes ? word[1..] : word) is { } flag)
            {
                found.Add(word.Split('=')[0]);
                SelectsLocalMode |=
                    hasTwoDashes ? s_unmistakable.Contains(flag) : !isInImage || flag is not (Port or Cors);
            }
            else if (s_jvmWithValue.Contains(word) && at + 1 < words.Count)
            {
                _jvmOptions.Add($"{word} {words[++at]}");
            }
            else
            {
                bool isOfJvm = word is ['-', 'D' or 'X', _, ..] || s_jvmWithValue.Contains(word.Split('=')[0]);
                (isOfJvm ? _jvmOptions : _others).Add(word);
            }
        }

        if (!SelectsLocalMode && found.Concat(_jvmOptions).FirstOrDefault() is { } alone)
        {
            _faults.Add($"{alone} alone does not select local mode, which has no authentication. To replace DynamoDB "
                + $"Local, add {SharedDb} or {InMemory}. Otherwise use the options in dynacluster --help, such as "
                + "--port and --origins.");
        }
    }

    public bool IsInImage { get; }

    public bool SelectsLocalMode { get; }

    /// <summary>The words that remain for the server's own parser.</summary>
    public IEnumerable<string> Others
        => _others.Select(static word => word is "-help" or "-version" ? "-" + word : word);

    /// <summary>The words that are accepted but change nothing here.</summary>
    public IEnumerable<string> WithoutEffect => s_withoutEffect.Where(_given.ContainsKey).Concat(_jvmOptions);

    public IReadOnlyList<string> Faults => _faults;

    /// <summary>Null if the flag is absent.</summary>
    public string? this[string name] => _given.GetValueOrDefault(name);

    /// <returns>Null if the word is no flag of DynamoDB Local.</returns>
    public static string? FindSpelling(string word) => Find([.. s_switches, .. s_withValue], word);

    private static string? Find(string[] names, string word)
        => Array.Find(names, name => name.Equals(word, StringComparison.OrdinalIgnoreCase));

    private static bool IsServerOption(string name) => OptionTable.All.Any(one => IsNameOf(one, name));

    private static bool NeedsValue(string word) => OptionTable.All.Any(one => !one.IsFlag && IsNameOf(one, word));

    private static bool IsNameOf(OptionDefinition option, string word)
        => word.StartsWith("--", StringComparison.Ordinal) && !word.Contains('=', StringComparison.Ordinal)
            && OptionNames.AreSame("--" + option.Name, word);

    /// <summary>Notes a flag, and moves past its value.</summary>
    /// <param name="word">The word at that position, with one dash.</param>
    /// <returns>Null if the word is no flag of DynamoDB Local.</returns>
    private string? Take(IReadOnlyList<string> words, ref int at, string word)
    {
        string[] parts = word.Split('=', 2);
        if (Find(s_withValue, parts[0]) is { } option)
        {
            bool hasNext = at + 1 < words.Count && !words[at + 1].StartsWith('-');
            Add(option, parts is [_, var value] ? value : hasNext ? words[++at] : "");
            return option;
        }

        string? flag = Find(s_switches, word);
        if (flag is not null)
        {
            _given[flag] = "true";
        }

        return flag;
    }

    private void Add(string option, string value)
    {
        if (string.IsNullOrWhiteSpace(value))
        {
            _faults.Add($"{option} needs a value. Add one, or remove the flag.");
        }
        else if (!_given.TryAdd(option, value) && _given[option] != value)
        {
            _faults.Add($"{option} is given twice. Remove one.");
        }
    }
}
