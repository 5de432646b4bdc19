using System.Runtime.InteropServices;

namespace DynaCluster.Consensus.Logs;

public enum LogOperationKind
{
    Append,
    TruncateSuffix,
    TruncatePrefix,
    SetMetadata,
}

/// <param name="Index">Append: the entry's index. TruncateSuffix: the first index removed. TruncatePrefix: the last
/// index removed.</param>
/// <param name="Bytes">Append: the whole <see cref="LogRecord"/>. SetMetadata: the value. Otherwise empty.</param>
public readonly record struct LogOperation(
    LogOperationKind Kind, uint Group, long Index, LogMetadataKey Key, ReadOnlyMemory<byte> Bytes);

/// <summary>Operations of many groups that become durable together, in order. Reusable after <see cref="Clear"/>; the
/// memory given to it must stay unchanged until the commit has ended.</summary>
public sealed class LogBatch
{
    private readonly List<LogOperation> _operations = [];

    public ReadOnlySpan<LogOperation> Operations => CollectionsMarshal.AsSpan(_operations);

    public int Count => _operations.Count;

    /// <summary>The total size of the records and metadata values.</summary>
    public long Bytes { get; private set; }

    /// <param name="record">A record that <see cref="LogRecord"/> encoded for this group and index.</param>
    public void Append(uint group, long index, ReadOnlyMemory<byte> record)
        => Add(new LogOperation(LogOperationKind.Append, group, index, default, record));

    /// <summary>Removes the entries from <paramref name="first"/> on.</summary>
    public void TruncateSuffix(uint group, long first)
        => Add(new LogOperation(LogOperationKind.TruncateSuffix, group, first, default, default));

    /// <summary>Removes the entries up to and including <paramref name="last"/>.</summary>
    public void TruncatePrefix(uint group, long last)
        => Add(new LogOperation(LogOperationKind.TruncatePrefix, group, last, default, default));

    public void SetMetadata(uint group, LogMetadataKey key, ReadOnlyMemory<byte> value)
        => Add(new LogOperation(LogOperationKind.SetMetadata, group, 0, key, value));

    public void Clear()
    {
        _operations.Clear();
        Bytes = 0;
    }

    private void Add(in LogOperation operation)
    {
        _operations.Add(operation);
        Bytes += operation.Bytes.Length;
    }
}
