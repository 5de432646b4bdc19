namespace DynaCluster.Model.Errors;

/// <summary>Errors of vector indexes and SearchVectors.</summary>
public static partial class ApiErrors
{
    private const string InvalidVectorWrite = "One or more parameter values were invalid. ";

    public static ApiError VectorIndexProvisioned { get; } =
        InvalidParameter("Vector indexes are only supported for PAY_PER_REQUEST tables");

    public static ApiError TooManyVectorIndexes { get; } =
        InvalidParameter($"VectorIndex count exceeds the per-table limit of {Limits.VectorIndexesMax}");

    public static ApiError VectorIndexLimit { get; } = LimitExceeded(
        "Subscriber limit exceeded: Number of vector secondary indexes exceeds per-table limit of "
        + $"{Limits.VectorIndexesMax}");

    public static ApiError TooManyDimensions { get; } =
        InvalidParameter($"Number of dimensions must be between 1 and {Limits.VectorDimensionsMax} inclusive.");

    public static ApiError SearchSchemaNotDefined { get; } =
        InvalidParameter("One element in SearchSchema is not defined in attribute definitions");

    public static ApiError VectorIndexActionCount { get; } =
        InvalidParameter("Exactly one of VectorIndexUpdate.Create and VectorIndexUpdate.Delete must be specified");

    public static ApiError SearchVectorInvalid { get; } = Validation(
        "Search vector contains invalid values. All values in the search vector must be a 32-bit floating-point "
        + "number attribute");

    public static ApiError SearchConditionMissing { get; } =
        Validation("SearchConditionExpression must be provided when SearchSchema has a HASH key");

    public static ApiError SearchHashMissing { get; } =
        Validation("SearchConditionExpression must have all HASH attributes in configured SearchSchema");

    public static ApiError SearchHashRepeated { get; } = Validation(
        "SearchConditionExpression must contain only one condition on the HASH attribute; to search more than one "
        + "HASH value, make one SearchVectors call for each value");

    public static ApiError SearchResponseTooLarge { get; } = Validation(
        "The search results exceed the maximum response size of 16 MB. Reduce TopK, or return fewer attributes with "
        + "a ProjectionExpression");

    public static ApiError VectorAttributeDefined(string name) => InvalidParameter(
        $"Conflicting attribute definition for '{name}'. An attribute cannot be defined in AttributeDefinitions when "
        + "used as a VectorAttribute.");

    public static ApiError VectorDimensionsDiffer(string name) => InvalidParameter(
        $"Conflicting attribute definition for '{name}'. All VectorIndexes on the same vector attribute must use the "
        + "same dimensions.");

    public static ApiError VectorRedefined(string name, uint existing, uint asked) => InvalidParameter(
        "Attributes cannot be redefined. Please check that your attribute has the same type as previously defined. "
        + $"Existing schema: VectorIndexSchema:[VectorAttribute: key{{{name}:L:{existing}}}] "
        + $"New schema: VectorIndexSchema:[VectorAttribute: key{{{name}:L:{asked}}}]");

    /// <param name="role">HASH or INLINE_FILTER.</param>
    public static ApiError SearchSchemaTooLarge(int count, string role, int max) => InvalidParameter(
        $"Value '{count}' at 'SearchSchema' failed to satisfy constraint: Member must have {role} count less than or "
        + $"equal to {max}");

    public static ApiError SearchSchemaRepeats(string name)
        => InvalidParameter($"Duplicate attribute name in SearchSchema: {name}");

    public static ApiError VectorNotList(string name, string index) => Validation(
        $"{InvalidVectorWrite}Invalid type for parameter {name}, Expected: 32-bit floating point number list "
        + $"IndexName: {index}");

    public static ApiError VectorLength(string name, int expected, int actual, string index) => Validation(
        $"{InvalidVectorWrite}Invalid size for parameter {name}, Expected: {expected}, Actual: {actual} "
        + $"IndexName: {index}");

    public static ApiError VectorElementRange(string name, int position, string value, string index) => Validation(
        $"{InvalidVectorWrite}Invalid value for parameter {name}[{position}], Value: {value} is outside valid range "
        + $"[-3.4028235E38, 3.4028235E38]. IndexName: {index}");

    public static ApiError VectorElementType(string name, int position, string type, string index) => Validation(
        $"{InvalidVectorWrite}Invalid type for parameter {name}[{position}], Expected: 32-bit floating point number, "
        + $"Actual: {type}. IndexName: {index}");

    public static ApiError SearchAttributeType(string name, string index, string expected, string actual)
        => Validation($"{InvalidVectorWrite}Attribute '{name}' type mismatch. Expected: {expected}, Actual: {actual}. "
            + $"IndexName: {index}");

    /// <param name="operation">Query or Scan.</param>
    /// <param name="isStatement">DynamoDB ends the text with a full stop, except in PartiQL.</param>
    public static ApiError VectorIndexNotReadable(string operation, bool isStatement)
        => Validation($"{operation} operation not supported on this index type{(isStatement ? "" : ".")}");

    public static ApiError VectorIndexBackfilling(string index)
        => AbsentIndex($"Cannot search backfilling vector index: {index}");

    public static ApiError SearchMemberNull(string expected, int line, int column)
        => Serialization($"invalid type: null, expected {expected} at line {line} column {column}");

    public static ApiError SearchMemberMissing(string member, int line, int column)
        => Validation($"missing field `{member}` at line {line} column {column}");

    /// <summary>SearchVectors reports an unknown ReturnConsumedCapacity without counting the violations.</summary>
    public static ApiError Uncounted(ApiError violation)
        => Validation(violation.Message[(violation.Message.IndexOf(':', StringComparison.Ordinal) + 2)..]);

    public static ApiError TopKTooLarge(int given) => Validation(
        $"Provided TopK value '{given}' is out of valid range. The value must be between 1 and "
        + $"{Limits.SearchResultsMax} inclusive");

    public static ApiError SearchVectorLength(int given, int dimensions)
        => Validation($"Input search vector dimension {given} does not match vector index dimension {dimensions}");

    public static ApiError SearchHashNotEqual(string name) => Validation(
        $"SearchConditionExpression must use = on the HASH attribute, not inside OR or NOT; HASH attribute: {name}");

    public static ApiError SearchAttributeUnknown(string name) => Validation(
        "SearchConditionExpression must not contain any attributes that is not in SearchSchema. Invalid attribute: "
        + name);

    public static ApiError SearchRangeNotNumeric(string sign, string name, string type) => Validation(
        $"SearchConditionExpression allows this operator only on Number (N) attributes; operator: {sign}, attribute: "
        + $"{name}, attribute type: {type}");

    public static ApiError SearchValueType(string name, string given, string defined) => Validation(
        $"Type of '{name}' attribute in SearchConditionExpression ({given}) does not match type in search schema "
        + $"({defined})");
}
