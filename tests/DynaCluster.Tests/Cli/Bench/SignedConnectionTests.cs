using System.Security.Cryptography;
using System.Text;
using DynaCluster.Cli.Bench;
using DynaCluster.Protocol.Security;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Cli.Bench;

public sealed class SignedConnectionTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("session/token+=")]
    public void Signatures_follow_the_time_and_renewed_credentials(string? session)
    {
        MockEndpoint endpoint = new();
        FakeTimeProvider time = new();
        AccessCredentials key = new("id", "secret");
        LoadTarget target = endpoint.Target with { Region = "eu-west-1", Credentials = () => key, Time = time };
        using SignedConnection connection = new(new SigningKeys(target), 0, 2, TestContext.Current.CancellationToken);
        "{}"u8.CopyTo(connection.Body);
        for (int call = 0; call < 6; call++, time.Advance(TimeSpan.FromHours(10)))
        {
            key = new AccessCredentials($"id{call / 2}", $"secret{call / 2}") { SessionToken = session };
            Assert.Null(connection.Call("GetItem"u8, 2));
            (string Name, string Value)[] signed =
            [
                ("host", "127.0.0.1:1"), ("x-amz-date", SigV4.TimeOf(time.GetUtcNow())),
                .. session is null ? [] : new[] { ("x-amz-security-token", session) },
                ("x-amz-target", "DynamoDB_20120810.GetItem"),
            ];
            Dictionary<string, string> sent = endpoint.Requests.Last().Headers;
            Assert.All(signed, header => Assert.Equal(header.Value, sent[header.Name]));
            Assert.Equal(
                SigV4.Authorize(
                    key, "eu-west-1/dynamodb", "/", signed, Convert.ToHexStringLower(SHA256.HashData("{}"u8))),
                sent["authorization"]);
        }
    }

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\ncontent-length:5\r\n\r\nhello", false)]
    [InlineData("HTTP/1.1 200 OK\r\nConnection: Close\r\nContent-Length: 5\r\n\r\nhello", true)]
    [InlineData("HTTP/1.1 200\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhe\r\n3;x\r\nllo\r\n0\r\nA: b\r\n\r\n", false)]
    [InlineData("HTTP/1.0 200 OK\r\n\r\nhello", true)]
    public void A_response_is_read_in_any_framing_and_in_pieces(string text, bool endsConnection)
    {
        HttpResponseReader reader = new();
        using Trickle stream = new(text);
        reader.Read(stream);
        Assert.Equal(
            (200, "hello", endsConnection, text.Length),
            (reader.Status, Encoding.UTF8.GetString(reader.Body), reader.EndsConnection, stream.Position));
    }

    [Theory]
    [InlineData("")]
    [InlineData("SSH-2.0-OpenSSH\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhel")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n")]
    public void A_malformed_or_incomplete_response_is_rejected(string text)
    {
        using Trickle stream = new(text);
        Assert.Throws<IOException>(() => new HttpResponseReader().Read(stream));
    }

    private sealed class Trickle(string text) : MemoryStream(Encoding.UTF8.GetBytes(text))
    {
        public override int Read(byte[] buffer, int offset, int count) => base.Read(buffer, offset, 1);
    }
}
