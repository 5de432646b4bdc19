namespace DynaCluster.Bench.Production;

internal enum OrderOperation
{
    PutItem,
    GetItem,
    Query,
}

/// <summary>The table "orders": ten items of 1 KB for each partition key, with text that compresses like prose.
/// Requests are numbered, and the text begins with the number, so every put changes its item.</summary>
internal static class OrderTable
{
    public const string Name = "orders";
    public const int Items = 6000;
    public const int OrdersPerCustomer = 10;

    private const int FieldLength = 100;

    private static readonly (string Name, string Text)[][] s_fields = CreateFields();

    public static string Definition => $$"""
        {"TableName":"{{Name}}","BillingMode":"PAY_PER_REQUEST",
         "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},{"AttributeName":"sk","AttributeType":"S"}],
         "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"},{"AttributeName":"sk","KeyType":"RANGE"}]}
        """;

    /// <summary>The number of requests that write two versions of every item.</summary>
    public static int Cycle => s_fields.Length;

    /// <summary>Consecutive requests have different partition keys.</summary>
    public static (string Customer, string Order) KeyOf(int request)
    {
        (int order, int customer) = Math.DivRem(request % Items, Items / OrdersPerCustomer);
        return (FormattableString.Invariant($"customer{customer:D8}"), FormattableString.Invariant($"order{order}"));
    }

    /// <summary>Of ten requests, six are GetItem, three PutItem and one a Query.</summary>
    public static OrderOperation MixedOperationOf(int request) => new Random(request).Next(10) switch
    {
        < 6 => OrderOperation.GetItem,
        < 9 => OrderOperation.PutItem,
        _ => OrderOperation.Query,
    };

    public static IEnumerable<(string Name, string Text)> FieldsOf(int request) => s_fields[request % Cycle].Select(
        (field, at) => at == 0 ? (field.Name, $"{request} {field.Text}"[..FieldLength]) : field);

    public static string BodyOf(OrderOperation operation, int request)
    {
        (string Customer, string) key = KeyOf(request);
        return operation switch
        {
            OrderOperation.PutItem => RequestOf($"\"Item\":{ItemOf(key, request)}"),
            OrderOperation.GetItem => GetOf(key),
            _ => RequestOf("\"KeyConditionExpression\":\"pk = :p\","
                + $"\"ExpressionAttributeValues\":{MapOf([(":p", key.Customer)])}"),
        };
    }

    public static string ItemOf((string Customer, string Order) key, int request)
        => MapOf([("pk", key.Customer), ("sk", key.Order), .. FieldsOf(request)]);

    public static string GetOf((string Customer, string Order) key)
        => RequestOf($"\"Key\":{MapOf([("pk", key.Customer), ("sk", key.Order)])}");

    private static string RequestOf(string members) => $$"""{"TableName":"{{Name}}",{{members}}}""";

    private static string MapOf(IEnumerable<(string Name, string Text)> attributes)
        => $"{{{string.Join(',', attributes.Select(static one => $"\"{one.Name}\":{{\"S\":\"{one.Text}\"}}"))}}}";

    private static (string, string)[][] CreateFields()
    {
        Random random = new(1);
        string[] words =
            [.. Enumerable.Range(0, 3000).Select(_ => random.GetString("etaoinshrdlucmfw", random.Next(2, 10)))];
        string Text() => string.Join(' ', random.GetItems(words, FieldLength / 2))[..FieldLength];
        return
        [
            .. Enumerable.Range(0, 2 * Items)
                .Select(_ => Enumerable.Range(0, 9).Select(field => ($"field{field}", Text())).ToArray()),
        ];
    }
}
