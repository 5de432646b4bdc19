using DynaCluster.Archive.Stores;

namespace DynaCluster.Archive.Buckets;

/// <summary>Computes an object's checksum during one pass from its start to its end.</summary>
internal sealed class ChecksumPass(ObjectChecksum stated, long length) : IDisposable
{
    private readonly ObjectHasher _whole = new(stated.Kind);
    private ObjectHasher? _part;
    private int _parts;
    private long _partEnd;
    private long _hashed;

    /// <summary>Null until the end, and if the lengths of the parts are needed but unknown.</summary>
    public string? Result => _hashed == length && _part is null && (_parts > 0 || stated.FindPartLength is null)
        ? _whole.ToBase64()
        : null;

    /// <summary>A range may be given again, for example after this method has failed.</summary>
    public async Task AppendAsync(long offset, byte[] bytes, CancellationToken token)
    {
        while (offset <= _hashed && _hashed < offset + bytes.Length)
        {
            if (_part is null && stated.FindPartLength is { } find)
            {
                if (await find(_parts + 1, token) is not { } next)
                {
                    return;
                }

                (_part, _parts, _partEnd) = (new ObjectHasher(stated.Kind), _parts + 1, _hashed + next);
            }

            long end = Math.Min(offset + bytes.Length, _part is null ? long.MaxValue : _partEnd);
            (_part ?? _whole).Append(bytes.AsSpan((int)(_hashed - offset), (int)(end - _hashed)));
            _hashed = end;
            if (_part is not null && end == _partEnd)
            {
                _whole.Append(Convert.FromBase64String(_part.ToBase64()));
                _part.Dispose();
                _part = null;
            }
        }
    }

    public void Dispose()
    {
        _whole.Dispose();
        _part?.Dispose();
    }
}
