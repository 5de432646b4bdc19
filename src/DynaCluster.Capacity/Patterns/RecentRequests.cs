using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Patterns;

/// <summary>The last requests of a development server. Their error messages can quote values, so other servers do not
/// keep them. Thread-safe.</summary>
public sealed class RecentRequests(TimeProvider time)
{
    /// <summary>The requests that an ephemeral or local-mode server remembers.</summary>
    internal const int RecentRequestsMax = 200;

    private const int ShapesMax = 5;
    private const int MessageLengthMax = 1000;

    private readonly Lock _lock = new();
    private readonly Queue<RecentRequest> _requests = new();
    private long _count;

    /// <param name="metered">Null unless the operation reads or writes items.</param>
    /// <param name="last">The request's last part; null if it has none.</param>
    /// <param name="named">A table that the request has named, whether or not it exists; may be empty.</param>
    public void Add(string operation, MeteredOperation? metered, RequestPart? last, string named, in RequestEnd end)
    {
        Stack<RequestPart> parts = new();
        for (RequestPart? part = last; part is not null; part = part.Previous)
        {
            parts.Push(part);
        }

        ApiError? error = end.Error ?? parts.Select(static part => part.Error).FirstOrDefault(one => one is not null);
        RecentRequest request = new()
        {
            TimeMs = time.GetUtcNow().ToUnixTimeMilliseconds(),
            Operation = operation,
            Tables = { parts.Select(static part => part.Table.Name).Append(named).Except([""]) },
            Microseconds = end.Microseconds,
            Error = error?.Type ?? "",
            Message = Shorten(error?.Message ?? ""),
        };
        foreach (RequestPart part in parts)
        {
            request.ReadUnits += part.ReadUnits;
            request.WriteUnits += part.WriteUnits;
            request.ItemsRead += part.ItemsRead;
            request.ItemsReturned += part.ItemsReturned;
            request.ItemsWritten += part.ItemsWritten;
            if (request.Shapes.Count < ShapesMax && metered is { } own && part.Kind != PatternKind.Rejected
                && part.Describe(own, out _) is var shape && !request.Shapes.Contains(shape))
            {
                request.Shapes.Add(shape);
            }
        }

        lock (_lock)
        {
            request.Number = ++_count;
            _requests.Enqueue(request);
            if (_requests.Count > RecentRequestsMax)
            {
                _requests.Dequeue();
            }
        }
    }

    /// <returns>Newest first. They must not be changed.</returns>
    internal RecentRequest[] Read()
    {
        lock (_lock)
        {
            return [.. _requests.Reverse()];
        }
    }

    private static string Shorten(string message) => message.Length <= MessageLengthMax
        ? message
        : message[..(MessageLengthMax - (char.IsLowSurrogate(message[MessageLengthMax]) ? 1 : 0))] + "…";
}
