using System.Buffers;
using DynaCluster.Model.Encryption;

namespace DynaCluster.Storage.Engines;

/// <summary>A cursor of an encrypted store. It decrypts a key or a value when it is first read.</summary>
internal sealed class DecryptingCursor(IStorageCursor stored, StoreCipher cipher) : IStorageCursor
{
    private const int NotDecrypted = -1;

    private byte[] _key = [];
    private byte[] _value = [];
    private int _keyLength = NotDecrypted;
    private int _valueLength = NotDecrypted;

    public ReadOnlySpan<byte> Key
    {
        get
        {
            if (_keyLength == NotDecrypted)
            {
                ReadOnlySpan<byte> key = stored.Key;
                cipher.DecryptKey(key, Reserve(ref _key, key.Length - AesSiv.IvBytes));
                _keyLength = key.Length - AesSiv.IvBytes;
            }

            return _key.AsSpan(0, _keyLength);
        }
    }

    public ReadOnlySpan<byte> Value
    {
        get
        {
            if (_valueLength == NotDecrypted)
            {
                ReadOnlySpan<byte> value = stored.Value;
                int length = Math.Max(0, value.Length - GcmCipher.OverheadBytes);
                cipher.DecryptValue(stored.Key, value, Reserve(ref _value, length));
                _valueLength = length;
            }

            return _value.AsSpan(0, _valueLength);
        }
    }

    public bool MoveNext()
    {
        _keyLength = _valueLength = NotDecrypted;
        return stored.MoveNext();
    }

    public void Dispose()
    {
        stored.Dispose();
        _keyLength = _valueLength = NotDecrypted;
        ArrayPool<byte>.Shared.Return(_key);
        ArrayPool<byte>.Shared.Return(_value);
        _key = _value = [];
    }

    private static Span<byte> Reserve(ref byte[] buffer, int length)
    {
        if (buffer.Length < length)
        {
            ArrayPool<byte>.Shared.Return(buffer);
            buffer = ArrayPool<byte>.Shared.Rent(length);
        }

        return buffer.AsSpan(0, length);
    }
}
