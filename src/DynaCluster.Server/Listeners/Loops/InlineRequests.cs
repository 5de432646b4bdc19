using DynaCluster.Consensus.Loops;
using DynaCluster.Model;
using DynaCluster.Model.Flows;

namespace DynaCluster.Server.Listeners.Loops;

/// <summary>
/// Decides which requests run on the thread of their <see cref="SocketLoop"/>: small ones for a single item or a single
/// partition key. All others first move to the thread pool, so that they do not delay the loop's other clients.
/// </summary>
public static class InlineRequests
{
    public const string TargetHeader = "X-Amz-Target";

    private const string Prefix = "DynamoDB_20120810.";

    public static Task RunAsync(HttpContext context, RequestDelegate next)
    {
        LoopStream stream = (LoopStream)context.Features[typeof(LoopStream)]!; // every LoopConnection has it
        HttpRequest request = context.Request;
        if (request.Headers.ContentEncoding.Count > 0
            || !IsSmall(request.ContentLength, request.Headers[TargetHeader].ToString()))
        {
            stream.RunsInline = false;
            return SocketThreads.IsCurrent ? RunOnPoolAsync(context, next) : next(context);
        }

        long begun = BeginRun();
        Task running = next(context);
        NoteRun(stream, isSmall: true, running.IsCompleted, begun);
        return running;
    }

    public static bool IsSmall(long? contentLength, ReadOnlySpan<char> target)
        => contentLength <= Limits.InlineRequestBytesMax && target is Prefix + "GetItem" or Prefix + "Query"
            or Prefix + "PutItem" or Prefix + "UpdateItem" or Prefix + "DeleteItem";

    /// <returns>The time for <see cref="NoteRun"/>, which the same thread calls.</returns>
    public static long BeginRun()
    {
        SocketThreads.WaitsForDisk = false;
        return TimeProvider.System.GetTimestamp();
    }

    /// <summary>
    /// The client's next request is probably like this small one. After slow ones, such as queries that have skipped
    /// many deleted items, the next must not block the loop. A single one may only have been preempted. After one that
    /// waited for a sequencer or another node, the next can share a log entry or a message with other requests that the
    /// thread pool runs at the same time, if there are any.
    /// </summary>
    public static void NoteRun(LoopStream stream, bool isSmall, bool isCompleted, long begun)
    {
        bool isSlow = TimeProvider.System.GetElapsedTime(begun) >= Limits.InlineRequestDuration;
        stream.RunsInline = isSmall && !(isSlow && stream.WasSlow);
        stream.SharesWork = !isCompleted && !SocketThreads.WaitsForDisk;
        stream.WasSlow = isSlow;
    }

    private static async Task RunOnPoolAsync(HttpContext context, RequestDelegate next)
    {
        await Task.Yield();
        await next(context);
    }
}
