using DynaCluster.Router.Dax;
using static DynaCluster.Tests.Router.Dax.DaxBed;

namespace DynaCluster.Tests.Router.Dax;

/// <summary>Valid requests with random changes, inside their embedded values too.</summary>
public sealed class DaxFuzzTests
{
    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public Task Random_inputs_get_a_result_or_a_client_error() => FuzzAsync(20_000);

    [Fact(Explicit = true)]
    public Task A_million_random_inputs_cause_no_failure_and_keep_no_memory() => FuzzAsync(1_000_000);

    private static async Task FuzzAsync(int inputs)
    {
        RouterHost host = RouterHost.WithMemory(64 * 1024 * 1024);
        await CreateTableAsync(host);
        DaxBed bed = new(host);
        byte[] defined = await bed.SendAsync(Request(DaxMethod.DefineAttributeListId, [List("a", "b", "c")]));
        byte[][] requests = Requests(CborExtensions.ReaderOf(defined.AsMemory(1)).ReadInt64());
        foreach (byte[] request in requests)
        {
            Assert.Equal("", ErrorOf(await bed.SendAsync(request)));
        }

        (Random random, int results) = (new(1), 0);
        for (int input = 0; input < inputs; input++)
        {
            byte[] request = [.. requests[input % requests.Length]];
            for (int changes = input % 50 == 0 ? request.Length : random.Next(1, 4); changes > 0; changes--)
            {
                ref byte one = ref request[random.Next(Math.Min(6, request.Length - 1), request.Length)];
                one = (byte)(random.Next(2) == 0 ? random.Next(256) : one ^ (1 << random.Next(8)));
            }

            byte[] response = await bed.SendAsync(request);
            Assert.False(response.AsSpan().IndexOf("InternalServerError"u8) >= 0, Convert.ToHexString(request));
            results += response is [0x80, ..] ? 1 : 0;
        }

        Assert.InRange(results, inputs / 100, inputs / 2);
        Assert.Equal((0L, 0), (host.Memory.Taken, bed.Endpoint.Connections));
    }

    internal static byte[][] Requests(long list)
    {
        // After the id: a map with a list, a set of numbers, and a decimal fraction.
        byte[] values =
            [.. Cbor(list, Map("m", List(true, null, Table))), .. Convert.FromHexString("d90cfa8201c24102c4822005")];
        object?[] path = List(18, "a", "b"), value = List(17, 0);
        byte[] condition =
            Cbor([List(1, List(7, List(8, List(10, path, List([value]))), List(9, path, value, value)), List(1))]);
        byte[] update = Cbor([List(1, List(List(19, path, List(25, value, value)), List(22, List(18, "c"))), List(2))]);
        byte[] projection = Cbor([List(1, List(path, List(18, "c")))]);
        byte[] keyCondition = Cbor([List(1, List(0, List(18, "pk"), value), List("a"))]);
        return
        [
            Request(DaxMethod.GetItem, Table, Key, Map(0, projection, 2, true, 3, 2)),
            Request(DaxMethod.PutItem, Table, Key, values, Map(4, condition, 7, 2)),
            Request(DaxMethod.UpdateItem, Table, Key, Map(8, update, 4, condition)),
            Request(DaxMethod.DeleteItem, Table, Key, Map(6, 1)),
            Request(DaxMethod.Query, Table, keyCondition, Map(9, Key, 10, condition, 13, 5, 14, 0)),
            Request(DaxMethod.Scan, Table, Map(15, 3, 16, 0, 17, 2)),
            Request(DaxMethod.BatchGetItem, Map("things", List(true, projection, List([Key]))), Map(3, 1)),
            Request(DaxMethod.BatchWriteItem, Map("things", List(Key, values)), null),
            Request(DaxMethod.TransactGetItems, List([Table]), List([Key]), List([projection]), Map(3, 2)),
            Request(
                DaxMethod.TransactWriteItems, List(9), List([Table]), List([Key]), null, null, List(2),
                List([condition]), List([update]), Map(3, 2)),
            Request(DaxMethod.DefineKeySchema, [Table]),
            Request(DaxMethod.DefineAttributeList, list),
            Request(DaxMethod.DefineAttributeListId, [List("a", "b")]),
            [.. Request(DaxMethod.AuthorizeConnection, "id", "signature", Table, null, "agent"),
                .. Request(DaxMethod.Endpoints)],
        ];
    }
}
