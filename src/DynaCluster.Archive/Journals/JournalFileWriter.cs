using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Archive.Journals;

/// <summary>Writes the changes between two markers. If they do not fit into one file, the earlier ones go into further
/// parts. The file with the header is written last and commits them.</summary>
public sealed class JournalFileWriter(IObjectStore store, JournalName name, JournalHeader header) : IDisposable
{
    private readonly BlockWriter _blocks = new();
    private JournalSection? _section;
    private uint _parts;

    /// <summary>The uncompressed size at which a part is full.</summary>
    public long PartBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>Adds a change. The changes of a table must be added together, in log order.</summary>
    public async ValueTask AddAsync(uint table, ArchiveRecord change, CancellationToken token)
    {
        if (_blocks.RecordBytes >= PartBytes)
        {
            EndSection();
            _parts++;
            foreach (JournalSection section in header.Sections.Where(static section => section.Part == 0))
            {
                section.Part = _parts;
            }

            await store.PutAsync(name.KeyOf(_parts), _blocks.Flush(), token);
            _blocks.Clear();
        }

        if (_section?.Table != table)
        {
            EndSection();
            header.Sections.Add(_section = new JournalSection { Table = table, Offset = _blocks.Flush().Length });
        }

        _blocks.Add(change);
    }

    public Task FinishAsync(CancellationToken token)
    {
        EndSection();
        header.Format = header.MinimumReader = ArchiveIdentity.Format;
        return store.PutAsync(
            name.Key, (byte[])[.. Blocks.Encode(header.ToByteArray()), .. _blocks.Flush().Span], token);
    }

    public void Dispose() => _blocks.Dispose();

    private void EndSection()
    {
        _section?.Length = _blocks.Flush().Length - _section.Offset;
        _section = null;
    }
}
