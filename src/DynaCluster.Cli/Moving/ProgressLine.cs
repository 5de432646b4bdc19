using DynaCluster.Cli.Views;
using DynaCluster.Model.Flows;

namespace DynaCluster.Cli.Moving;

/// <summary>
/// Shows progress on standard error: one line that is redrawn on a terminal, otherwise a new line periodically.
/// Thread-safe.
/// </summary>
internal sealed class ProgressLine(TextWriter errors, TimeProvider time) : IDisposable
{
    private const int Columns = 79;

    private readonly Lock _gate = new();
    private readonly bool _redraws = !Console.IsErrorRedirected;
    private readonly long _begun = time.GetTimestamp();
    private double _shownAt;
    private string _shown = "";

    public TimeProvider Time => time;

    public double Seconds => time.GetElapsedTime(_begun).TotalSeconds;

    /// <param name="share">From 0 to 1; null: not known.</param>
    public static string Bar(double? share) => share is { } done
        ? $"[{new string('#', (int)(Math.Min(1, done) * 16)),-16}] {Math.Min(1, done) * 100,3:F0} % "
        : "";

    /// <param name="text">Is asked only when it is time.</param>
    public void Show(Func<string> text)
    {
        lock (_gate)
        {
            if (Seconds - _shownAt >= (_redraws ? 0.2 : 2))
            {
                string line = text();
                Write(_redraws ? "\r" + line.PadRight(Columns)[..Columns] : line == _shown ? "" : line + "\n");
                (_shownAt, _shown) = (Seconds, line);
            }
        }
    }

    /// <summary>Shows for how long a call without progress of its own has been running.</summary>
    public async Task<T> WaitAsync<T>(string activity, Task<T> call)
    {
        TimeSpan step = TimeSpan.FromSeconds(1);
        for (double begun = Seconds; !await call.EndsWithinAsync(step, time);)
        {
            Show(() => $"{activity}, {Seconds - begun:F0} s so far");
        }

        Dispose();
        return await call;
    }

    /// <summary>A line that stays; it may have users' text.</summary>
    public void Say(string text)
    {
        lock (_gate)
        {
            Dispose();
            Write(Terminal.Plain(text) + errors.NewLine);
        }
    }

    public void Dispose()
    {
        Write(_redraws && _shown.Length > 0 ? $"\r{"",Columns}\r" : "");
        _shown = "";
    }

    private void Write(string text)
    {
        try
        {
            errors.Write(text);
        }
        catch (IOException)
        {
            // The terminal is gone, which must not end a command before it has cleaned up.
        }
    }
}
