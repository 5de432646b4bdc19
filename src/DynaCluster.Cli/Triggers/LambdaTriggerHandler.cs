using System.Collections.Concurrent;
using System.ComponentModel;

namespace DynaCluster.Cli.Triggers;

/// <summary>Runs a Lambda handler. As in Lambda, a process is reused, and concurrent events get one each.</summary>
/// <param name="output">Receives what the handler prints.</param>
internal sealed class LambdaTriggerHandler(LambdaRuntime runtime, TextWriter output) : ITriggerHandler, IDisposable
{
    private readonly ConcurrentStack<LambdaWorker> _idle = new();
    private readonly TextWriter _output = TextWriter.Synchronized(output);

    /// <summary>Loads the handler once, so that a wrong setup ends the command at its start.</summary>
    /// <exception cref="CliException">It cannot be loaded.</exception>
    public async Task CheckAsync(TimeProvider time, CancellationToken token)
    {
        using CancellationTokenSource timeout = new(runtime.Timeout, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token, timeout.Token);
        try
        {
            if (await RunAsync(payload: null, limit.Token) is { Error: { } error })
            {
                throw new CliException($"Cannot start the trigger: {error}");
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw new CliException($"{runtime.Handler} did not load in time. Raise --timeout.");
        }
    }

    public Task<HandlerResponse> InvokeAsync(ReadOnlyMemory<byte> payload, CancellationToken token)
        => RunAsync(payload, token);

    public void Dispose()
    {
        while (_idle.TryPop(out LambdaWorker? worker))
        {
            worker.Dispose();
        }
    }

    private async Task<HandlerResponse> RunAsync(ReadOnlyMemory<byte>? payload, CancellationToken token)
    {
        LambdaWorker? worker;
        while (_idle.TryPop(out worker) && worker.HasExited)
        {
            worker.Dispose();
        }

        try
        {
            if (worker is null && await (worker = new(runtime, _output)).ReadAsync(token) is { Error: { } error })
            {
                return new($"{runtime.Handler} cannot be loaded: {error}", IsUnavailable: true);
            }

            HandlerResponse response = payload is { } sent ? await worker.InvokeAsync(sent, token) : new();
            _idle.Push(worker);
            worker = null;
            return response;
        }
        catch (Win32Exception failure)
        {
            return new($"{failure.Message}. Install it, or add it to the PATH.", IsUnavailable: true);
        }
        finally
        {
            worker?.Dispose(); // also after a timeout
        }
    }
}
