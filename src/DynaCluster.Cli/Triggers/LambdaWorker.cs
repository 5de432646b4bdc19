using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Threading.Channels;

namespace DynaCluster.Cli.Triggers;

/// <summary>One process of a <see cref="LambdaRuntime"/>, which handles one event at a time.</summary>
internal sealed class LambdaWorker : IDisposable
{
    private readonly string _mark = RandomNumberGenerator.GetHexString(32);
    private readonly Channel<string> _responses = Channel.CreateBounded<string>(capacity: 1);
    private readonly Process _process;

    /// <param name="output">Receives what the handler prints.</param>
    /// <exception cref="System.ComponentModel.Win32Exception">The runtime is not installed.</exception>
    public LambdaWorker(LambdaRuntime runtime, TextWriter output)
    {
        _process = new Process { StartInfo = runtime.Describe(_mark) };
        _process.OutputDataReceived += (_, line) => Receive(line.Data, output);
        _process.Start();
        _process.BeginOutputReadLine();
    }

    public bool HasExited => _process.HasExited;

    public async Task<HandlerResponse> InvokeAsync(ReadOnlyMemory<byte> payload, CancellationToken token)
    {
        try
        {
            await _process.StandardInput.BaseStream.WriteAsync(payload, token);
            await _process.StandardInput.BaseStream.WriteAsync("\n"u8.ToArray(), token);
            await _process.StandardInput.BaseStream.FlushAsync(token);
        }
        catch (IOException)
        {
            // The process has ended, which the next read reports.
        }

        return await ReadAsync(token);
    }

    /// <summary>The first response says whether the handler was loaded.</summary>
    public async Task<HandlerResponse> ReadAsync(CancellationToken token)
    {
        if (!await _responses.Reader.WaitToReadAsync(token))
        {
            await _process.WaitForExitAsync(token);
            return new($"its process ended with exit code {_process.ExitCode}");
        }

        return (await _responses.Reader.ReadAsync(token)).Split(' ', 2) switch
        {
            [_, { Length: > LambdaEvent.PayloadBytesMax }] => new("the response exceeds 6 MiB"),
            ["ok", var body] => new() { Body = Encoding.UTF8.GetBytes(body) },
            var parts => new(parts[^1]),
        };
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }

    private void Receive(string? line, TextWriter output)
    {
        switch (line?.Split(_mark + " ", 2))
        {
            case null:
                _responses.Writer.TryComplete();
                break;
            case [var unfinished, var response]:
                output.Write(unfinished);
                _responses.Writer.TryWrite(response);
                break;
            default:
                output.WriteLine(line);
                break;
        }
    }
}
