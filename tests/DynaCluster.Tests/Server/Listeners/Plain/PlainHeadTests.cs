using System.Text;
using DynaCluster.Server.Listeners.Plain;

namespace DynaCluster.Tests.Server.Listeners.Plain;

/// <summary>Also pins what <see cref="PlainHead"/> expects of Kestrel's parser, which is not a supported API.</summary>
public sealed class PlainHeadTests
{
    private const string Start = "POST / HTTP/1.1\r\nHost: db.example:8000\r\nContent-Length: 12\r\n";

    [Theory]
    [InlineData("Name: value\r\n\r\n", "value")]
    [InlineData("NAME:\t a  b \t\r\n\r\n", "a  b")]
    [InlineData("name:\r\n\r\n", "")]
    [InlineData("Other: value\r\n\r\n", null)]
    public void A_head_ends_at_its_empty_line_however_it_arrives(string rest, string? value)
    {
        byte[] request = Encoding.ASCII.GetBytes($"{Start}{rest}POST");
        PlainHead head = new();
        for (int length = 1; length < request.Length - 4; length++)
        {
            Assert.Equal(HeadState.Incomplete, head.Parse(request.AsMemory(0, length)));
        }

        Assert.Equal(HeadState.Plain, head.Parse(request));
        Assert.Equal(
            (request.Length - 4, 12, "db.example:8000", value),
            (head.Length, head.ContentLength, head.Host, head.Find("Name")?.ToString()));
    }

    [Theory]
    [InlineData("Name : value")]
    [InlineData(" folded")]
    [InlineData(": value")]
    [InlineData("Name: a\rb")]
    [InlineData("Name: a\0")]
    [InlineData("Name: \u00e9")]
    [InlineData("Content-Length: 12")]
    [InlineData("Host: db.example:8000")]
    [InlineData("Transfer-Encoding: chunked")]
    [InlineData("Expect: 100-continue")]
    [InlineData("Upgrade: h2c")]
    [InlineData("Connection: close, upgrade")]
    public void HazardL1_Kestrel_gets_whatever_could_be_read_in_another_way(string line)
        => Assert.Equal(HeadState.Other, new PlainHead().Parse(Encoding.Latin1.GetBytes($"{Start}{line}\r\n\r\n")));
}
