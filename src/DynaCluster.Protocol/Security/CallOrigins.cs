using Grpc.Core;

namespace DynaCluster.Protocol.Security;

/// <summary>Passes the caller of an operator's gRPC call from the interceptor to the service.</summary>
public static class CallOrigins
{
    public static void SetOrigin(this ServerCallContext context, RequestOrigin? origin)
    {
        if (origin is not null)
        {
            context.UserState[typeof(RequestOrigin)] = origin;
        }
    }

    public static void SetJobCaller(this ServerCallContext context, Func<JobCaller?> describe)
        => context.UserState[typeof(JobCaller)] = describe;

    /// <summary>For a service that applies the caller's policies to items, also after the call.</summary>
    /// <returns>Null if no policies are enforced for the call.</returns>
    public static JobCaller? FindJobCaller(this ServerCallContext context)
        => context.UserState.TryGetValue(typeof(JobCaller), out object? describe)
            ? ((Func<JobCaller?>)describe)()
            : null;

    public static void SetSourceCheck(this ServerCallContext context, SourceCheck authorize)
        => context.UserState[typeof(SourceCheck)] = authorize;

    /// <summary>For a service that learns only from the archive whose items a call reads.</summary>
    /// <returns>Null if the call did not pass a gatekeeper.</returns>
    public static SourceCheck? FindSourceCheck(this ServerCallContext context)
        => context.UserState.TryGetValue(typeof(SourceCheck), out object? check) ? (SourceCheck)check : null;

    public static void SetTableFilter(this ServerCallContext context, TableFilter filter)
        => context.UserState[typeof(TableFilter)] = filter;

    /// <summary>For a service that reports on many tables.</summary>
    /// <returns>Null if the call did not pass a gatekeeper.</returns>
    public static TableFilter? FindTableFilter(this ServerCallContext context)
        => context.UserState.TryGetValue(typeof(TableFilter), out object? filter) ? (TableFilter)filter : null;

    /// <returns>Null if the call did not pass a gatekeeper.</returns>
    public static RequestOrigin? FindOrigin(this ServerCallContext context)
        => context.UserState.TryGetValue(typeof(RequestOrigin), out object? origin) ? (RequestOrigin)origin : null;
}

/// <summary>Throws if the caller may not read the backup or the point in time that a job has as its source.</summary>
/// <param name="archived">The table's last policy and tags in a lost cluster or an earlier timeline, or null.</param>
/// <param name="isKept">The job restores the table with that policy and those tags.</param>
public delegate void SourceCheck(Job source, AccessRecord? archived, bool isKept);

/// <summary>Whether a Deny forbids replacing an item by an earlier image. Not thread-safe.</summary>
/// <param name="current">The encoded item; empty if it does not exist.</param>
/// <param name="restored">The same for the earlier image. At least one of them exists.</param>
public delegate bool ItemDenial(ReadOnlyMemory<byte> current, ReadOnlyMemory<byte> restored);

/// <summary>The Denies of a rewind's caller.</summary>
/// <param name="Digest">Identifies the caller and the text of all policies that apply.</param>
public sealed record RewindDenial(ItemDenial Applies, ulong Digest);

/// <summary>Whether the caller may learn how a table or index is used.</summary>
/// <param name="index">Empty for the table itself.</param>
public delegate bool TableFilter(string table, string index);
