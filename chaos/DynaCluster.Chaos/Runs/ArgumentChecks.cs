using System.CommandLine;
using System.CommandLine.Parsing;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using DynaCluster.Processes;

namespace DynaCluster.Chaos.Runs;

/// <summary>Finds the mistakes in a command line before the run, which may take an hour.</summary>
internal static class ArgumentChecks
{
    public const int DaysMin = 2;
    public const int DaysMax = 3000;

    private static readonly TimeSpan s_helpPatience = TimeSpan.FromMinutes(1);

    public static int ParseDays(ArgumentResult argument)
    {
        if (!int.TryParse(argument.Tokens[0].Value, CultureInfo.InvariantCulture, out int days)
            || days is < DaysMin or > DaysMax)
        {
            argument.AddError($"--days must be a whole number from {DaysMin} to {DaysMax}.");
        }

        return days;
    }

    /// <param name="withDays">The other options that apply to a run with --days.</param>
    public static void CheckCombination(CommandResult command, Option days, Option former, Option[] withDays)
    {
        Option[] given = [.. command.Command.Options.Where(one => command.GetResult(one) is { Implicit: false })];
        if (!given.Contains(days) && given.Contains(former))
        {
            command.AddError("--former needs --days. Add --days, or remove --former.");
        }

        foreach (Option option in given.Contains(days) ? given.Except([days, former, .. withDays]) : [])
        {
            command.AddError($"{option.Name} cannot be combined with --days. Remove one of them.");
        }
    }

    /// <summary>An earlier report stays as it is.</summary>
    /// <exception cref="InvalidOperationException">The file cannot be written.</exception>
    public static void CheckReport(string path)
    {
        try
        {
            FileOptions options = Path.Exists(path) ? FileOptions.None : FileOptions.DeleteOnClose;
            File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, options: options).Dispose();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new InvalidOperationException(
                $"Cannot write the report: {e.Message} Give --report a file in a writable directory.", e);
        }
    }

    /// <returns>The full path, because the nodes have another working directory.</returns>
    /// <exception cref="InvalidOperationException">The program is not a server.</exception>
    public static async Task<string> CheckFormerAsync(string program)
    {
        string advice = "Omit --former, or give it the path that ./dev build former COMMIT prints.";
        try
        {
            ProcessStartInfo start = ServerBinary.Start([Path.GetFullPath(program), "--help"]);
            await using WatchedProcess process = new(start, static _ => { });
            await process.WaitForExitAsync(s_helpPatience);
            return process.Output.Contains("--node-port", StringComparison.Ordinal)
                ? start.FileName
                : throw new InvalidOperationException($"{program} is not a DynaCluster server. {advice}");
        }
        catch (Exception e) when (e is Win32Exception or TimeoutException or ArgumentException)
        {
            throw new InvalidOperationException($"Cannot run --former: {e.Message.TrimEnd('.')}. {advice}", e);
        }
    }
}
