using System.Formats.Cbor;
using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Router.Dax;

/// <summary>What a request says about one item, or a Query or Scan about its table. Absent fields are empty.</summary>
internal sealed class DaxPart(ReadOnlyMemory<byte> table)
{
    /// <summary>UTF-8.</summary>
    public ReadOnlyMemory<byte> Table { get; } = table;

    public WriteKind Kind { get; set; }

    public ReadOnlyMemory<byte> Key { get; set; }

    /// <summary>The id of an attribute list, and a value for each of its names.</summary>
    public ReadOnlyMemory<byte> Values { get; set; }

    /// <summary>Set before the request runs, if it has values.</summary>
    public AttributeList? List { get; set; }

    public ReadOnlyMemory<byte> Condition { get; set; }

    public ReadOnlyMemory<byte> Update { get; set; }

    public ReadOnlyMemory<byte> Filter { get; set; }

    public ReadOnlyMemory<byte> KeyCondition { get; set; }

    public DaxProjection? Projection { get; set; }

    public bool Consistent { get; set; }

    public bool ReturnsOldItem { get; set; }
}

/// <summary>The arguments of an item operation, in which keys, values and expressions are still encoded.</summary>
internal sealed class DaxRequest
{
    private const int PartsMax = Model.Limits.RequestPartsMax;

    private static readonly byte[][] s_capacity = Words("NONE TOTAL INDEXES");
    private static readonly byte[][] s_metrics = Words("NONE SIZE");
    private static readonly byte[][] s_returned = Words("NONE NONE ALL_OLD UPDATED_OLD ALL_NEW UPDATED_NEW");
    private static readonly byte[][] s_select =
        Words("ALL_ATTRIBUTES ALL_ATTRIBUTES ALL_PROJECTED_ATTRIBUTES COUNT SPECIFIC_ATTRIBUTES");

    private readonly CborReader _reader;

    /// <exception cref="Exception">One for which <see cref="CborExtensions.IsMalformed"/> is true.</exception>
    /// <exception cref="ApiException">It has too many items.</exception>
    public DaxRequest(DaxMethod method, ReadOnlyMemory<byte> arguments)
    {
        _reader = CborExtensions.ReaderOf(arguments);
        if (method is DaxMethod.BatchGetItem or DaxMethod.BatchWriteItem)
        {
            ReadBatch(method);
        }
        else if (method is DaxMethod.TransactGetItems or DaxMethod.TransactWriteItems)
        {
            ReadTransaction(method);
        }
        else
        {
            DaxPart only = Add(_reader.ReadName());
            only.KeyCondition = method == DaxMethod.Query ? _reader.ReadBytesOrNull() : default;
            only.Key = method is DaxMethod.Query or DaxMethod.Scan ? default : _reader.ReadDefiniteLengthByteString();
            only.Values = method == DaxMethod.PutItem ? _reader.ReadDefiniteLengthByteString() : default;
            ReadOptions(only);
            return;
        }

        ReadOptions(null);
    }

    /// <summary>In a batch, the parts of a table follow each other.</summary>
    public List<DaxPart> Parts { get; } = [];

    public ReadOnlyMemory<byte>? ReturnConsumedCapacity { get; private set; }

    public ReadOnlyMemory<byte>? ReturnItemCollectionMetrics { get; private set; }

    public ReadOnlyMemory<byte>? ReturnValues { get; private set; }

    public ReadOnlyMemory<byte>? Select { get; private set; }

    /// <summary>False if the client may have sent ALL_ATTRIBUTES without being asked to, as the Go client does.
    /// </summary>
    public bool MeansSelect { get; set; }

    public ReadOnlyMemory<byte>? ClientRequestToken { get; private set; }

    public ReadOnlyMemory<byte>? StartKey { get; private set; }

    public string? IndexName { get; private set; }

    public int? Limit { get; private set; }

    public int? Segment { get; private set; }

    public int? TotalSegments { get; private set; }

    public bool Backward { get; private set; }

    /// <summary>The parts of a batch, in one list for each table.</summary>
    public IEnumerable<DaxPart[]> ByTable()
        => Parts.GroupBy(static part => Encoding.UTF8.GetString(part.Table.Span)).Select(static all => all.ToArray());

    private static byte[][] Words(string words) => [.. words.Split(' ').Select(Encoding.UTF8.GetBytes)];

    private DaxPart Add(ReadOnlyMemory<byte> table)
    {
        Parts.Add(Parts.Count < PartsMax ? new DaxPart(table) : throw new ApiException(ApiErrors.DaxTooManyItems));
        return Parts[^1];
    }

    private void ReadBatch(DaxMethod method)
    {
        for (_reader.ReadStartMap(); _reader.HasNext();)
        {
            ReadOnlyMemory<byte> table = _reader.ReadName();
            _reader.ReadStartArray();
            if (method == DaxMethod.BatchGetItem)
            {
                (bool consistent, DaxProjection? projection) = (_reader.ReadFlag(), ReadProjection());
                for (_reader.ReadStartArray(); _reader.HasNext();)
                {
                    DaxPart part = Add(table);
                    (part.Key, part.Consistent, part.Projection) =
                        (_reader.ReadDefiniteLengthByteString(), consistent, projection);
                }

                _reader.ReadEndArray();
                continue;
            }

            while (_reader.HasNext())
            {
                DaxPart part = Add(table);
                (part.Key, part.Values) = (_reader.ReadDefiniteLengthByteString(), _reader.ReadBytesOrNull());
                part.Kind = part.Values.IsEmpty ? WriteKind.Delete : WriteKind.Put;
            }
        }
    }

    /// <summary>A transaction has one array for each field of its actions.</summary>
    private void ReadTransaction(DaxMethod method)
    {
        List<WriteKind> kinds = [];
        for (bool has = method == DaxMethod.TransactWriteItems && _reader.ReadStartArray() != -1;
            has && _reader.HasNext();)
        {
            kinds.Add(_reader.ReadInt32() switch
            {
                _ when kinds.Count == PartsMax => throw new ApiException(ApiErrors.DaxTooManyItems),
                2 => WriteKind.Put,
                7 => WriteKind.Delete,
                9 => WriteKind.Update,
                12 => WriteKind.Check,
                _ => throw new CborContentException("A transaction has an unknown action."),
            });
        }

        for (_reader.ReadStartArray(); _reader.HasNext();)
        {
            Add(_reader.ReadName()).Kind = kinds.ElementAtOrDefault(Parts.Count - 1);
        }

        ReadForEach(part => part.Key = _reader.ReadDefiniteLengthByteString());
        if (method == DaxMethod.TransactGetItems)
        {
            ReadForEach(part => part.Projection = ReadProjection());
            return;
        }

        if (kinds.Count != Parts.Count)
        {
            throw new CborContentException("A transaction's arrays differ in length.");
        }

        ReadForEach(part => part.Values = _reader.ReadBytesOrNull());
        _reader.ReadNull();
        ReadForEach(part => part.ReturnsOldItem = !_reader.TryReadNull() && _reader.ReadInt32() == 2);
        ReadForEach(part => part.Condition = _reader.ReadBytesOrNull());
        ReadForEach(part => part.Update = _reader.ReadBytesOrNull());
    }

    private void ReadForEach(Action<DaxPart> read)
    {
        if (!_reader.TryReadNull())
        {
            _reader.ReadStartArray();
            Parts.ForEach(read);
            _reader.ReadEndArray();
        }
    }

    private DaxProjection? ReadProjection()
        => _reader.ReadBytesOrNull() is { IsEmpty: false } paths ? new DaxProjection(paths) : null;

    private byte[] ReadWord(byte[][] words)
        => words.ElementAtOrDefault(_reader.ReadInt32()) ?? throw new CborContentException("An option is invalid.");

    /// <param name="only">Null for a batch or a transaction.</param>
    private void ReadOptions(DaxPart? only)
    {
        for (bool has = !_reader.TryReadNull() && _reader.ReadStartMap() != -1; has && _reader.HasNext();)
        {
            int option = _reader.ReadInt32();
            if (_reader.TryReadNull())
            {
                continue;
            }

            _ = (option, only) switch
            {
                (0, { } part) => part.Projection = ReadProjection(),
                (2, { } part) => part.Consistent = _reader.ReadFlag(),
                (3, _) => ReturnConsumedCapacity = ReadWord(s_capacity),
                (4, { } part) => part.Condition = _reader.ReadBytesOrNull(),
                (6, _) => ReturnItemCollectionMetrics = ReadWord(s_metrics),
                (7, { }) => ReturnValues = ReadWord(s_returned),
                (8, { } part) => part.Update = _reader.ReadBytesOrNull(),
                (9, { }) => StartKey = _reader.ReadDefiniteLengthByteString(),
                (10, { } part) => part.Filter = _reader.ReadBytesOrNull(),
                (11, { }) => IndexName = Encoding.UTF8.GetString(_reader.ReadName().Span),
                (13, { }) => Limit = _reader.ReadInt32(),
                (14, { }) => Backward = !_reader.ReadFlag(),
                (15, { }) => Select = ReadWord(s_select),
                (16, { }) => Segment = _reader.ReadInt32(),
                (17, { }) => TotalSegments = _reader.ReadInt32(),
                (19, null) => (object?)(ClientRequestToken = _reader.ReadName()),
                _ => throw new CborContentException($"The option {option} is not supported."),
            };
        }
    }
}
