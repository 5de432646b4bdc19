using System.Buffers;
using System.Formats.Cbor;
using System.IO.Pipelines;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Dax;
using DynaCluster.Router.Http;
using DynaCluster.Router.Identity;
using DynaCluster.Tests.Router.Identity;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Router.Dax;

/// <summary>A DAX endpoint without sockets, with a table "things" whose keys are a string and a number.</summary>
internal sealed class DaxBed(RouterHost host, Gatekeeper? gate = null)
{
    private static readonly DaxNode s_self = new(1, IPEndPoint.Parse("10.0.0.1:8111"), "a");

    /// <summary>The key with "a" and 99.</summary>
    public static byte[] Key { get; } = Convert.FromHexString("6161c2fa8010");

    public static byte[] Table { get; } = [.. "things"u8];

    public static byte[] Greeting { get; } =
        Cbor("J7yne5G", 0, null, new Dictionary<object, object?> { ["UserAgent"] = "test" }, 0);

    public DaxEndpoint Endpoint { get; } = new(host.Context, OperationTable.Of(host.Context))
    {
        Gate = gate,
        Self = s_self,
        FindNodesAsync = static () => Task.FromResult<IReadOnlyList<DaxNode>>([s_self, s_self with { Id = 2 }]),
    };

    public static Task<DoorAnswer> CreateTableAsync(RouterHost host) => host.CallAsync("CreateTable", """
        {"TableName":"things","BillingMode":"PAY_PER_REQUEST",
         "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},{"AttributeName":"sk","AttributeType":"N"}],
         "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"},{"AttributeName":"sk","KeyType":"RANGE"}]}
        """);

    public static byte[] Request(DaxMethod method, params object?[] arguments) => Cbor([1, (int)method, .. arguments]);

    public static byte[] Signature(GateBed gate, AccessCredentials key, string service = "dax")
    {
        string time = SigV4.TimeOf(gate.Time.GetUtcNow()), scope = $"{time[..8]}/us-east-1/{service}/aws4_request";
        byte[] text = Encoding.UTF8.GetBytes($"AWS4-HMAC-SHA256\n{time}\n{scope}\nhash");
        string signature = Convert.ToHexStringLower(HMACSHA256.HashData(SigV4.DeriveKey(key.Secret, scope), text));
        return Request(DaxMethod.AuthorizeConnection, key.KeyId, signature, text, null, null);
    }

    public static object?[] List(params object?[] values) => values;

    public static Dictionary<object, object?> Map(params object?[] pairs)
        => pairs.Chunk(2).ToDictionary(static pair => pair[0]!, static pair => pair[1]);

    public static byte[] Cbor(params object?[] values)
    {
        CborWriter writer = CborExtensions.NewWriter();
        Array.ForEach(values, value => Write(writer, value));
        return writer.Encode();
    }

    /// <summary>The codes and the message of a response, joined by spaces; empty for a success.</summary>
    public static string ErrorOf(byte[] response)
    {
        CborReader reader = CborExtensions.ReaderOf(response);
        int[] codes = [.. Enumerable.Range(0, reader.ReadStartArray()!.Value).Select(_ => reader.ReadInt32())];
        reader.ReadEndArray();
        return codes.Length == 0 ? "" : $"{string.Join(' ', codes)} {reader.ReadTextString()}";
    }

    /// <summary>Sends requests on a new connection, and returns all that the server sends.</summary>
    public async Task<byte[]> SendAsync(params byte[][] requests)
    {
        Peer client = Connect();
        foreach (byte[] request in requests)
        {
            await client.SendAsync(request);
        }

        return await client.CloseAsync();
    }

    public Peer Connect(bool isConfidential = true) => new(Endpoint, isConfidential);

    private static void Write(CborWriter writer, object? value)
    {
        switch (value)
        {
            case null:
                writer.WriteNull();
                break;
            case bool flag:
                writer.WriteBoolean(flag);
                break;
            case string text:
                writer.WriteTextString(text);
                break;
            case byte[] bytes:
                writer.WriteByteString(bytes);
                break;
            case object?[] list:
                writer.WriteStartArray(list.Length);
                Array.ForEach(list, one => Write(writer, one));
                writer.WriteEndArray();
                break;
            case Dictionary<object, object?> map:
                writer.WriteStartMap(null);
                map.SelectMany(static pair => new[] { pair.Key, pair.Value }).ToList()
                    .ForEach(one => Write(writer, one));
                writer.WriteEndMap();
                break;
            default:
                writer.WriteInt64(Convert.ToInt64(value, null));
                break;
        }
    }

    /// <summary>A connection on which the server runs on the sender's thread until it has to wait.</summary>
    internal sealed class Peer : IDuplexPipe
    {
        private static readonly PipeOptions s_inline = new(
            readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0,
            useSynchronizationContext: false);

        private readonly Pipe _requests = new(s_inline);
        private readonly Pipe _responses = new(s_inline);

        public Peer(DaxEndpoint endpoint, bool isConfidential)
        {
            _requests.Writer.Write(Greeting);
            Serving = endpoint.ServeAsync(
                new DaxConnection(this, new DefaultHttpContext()) { IsConfidential = isConfidential }, default);
        }

        public Task Serving { get; }

        PipeReader IDuplexPipe.Input => _requests.Reader;

        PipeWriter IDuplexPipe.Output => _responses.Writer;

        public async Task SendAsync(byte[] bytes) => await _requests.Writer.WriteAsync(bytes);

        public async Task<byte[]> CallAsync(byte[] request)
        {
            await SendAsync(request);
            return await ReceiveAsync();
        }

        public async Task<byte[]> CloseAsync()
        {
            await _requests.Writer.CompleteAsync();
            await Serving;
            await _responses.Writer.CompleteAsync();
            return await ReceiveAsync();
        }

        private async Task<byte[]> ReceiveAsync()
        {
            ReadOnlySequence<byte> bytes = (await _responses.Reader.ReadAsync()).Buffer;
            byte[] all = bytes.ToArray();
            _responses.Reader.AdvanceTo(bytes.End);
            return all;
        }
    }
}
