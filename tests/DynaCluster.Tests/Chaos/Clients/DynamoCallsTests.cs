using System.Net;
using System.Text;
using DynaCluster.Chaos.Clients;

namespace DynaCluster.Tests.Chaos.Clients;

public sealed class DynamoCallsTests
{
    [Theory]
    [InlineData("Signature expired: 20270103T162544Z is now earlier than 20280103T161044Z (a year ahead)", false)]
    [InlineData("Signature expired: 20270103T162544Z is now earlier than 20270103T171044Z (an hour ahead)", true)]
    [InlineData("The request signature we calculated does not match the signature you provided.", true)]
    public void A_rejected_signature_is_a_violation_unless_the_clock_is_a_year_ahead(string message, bool isViolation)
    {
        byte[] body = Encoding.UTF8.GetBytes($$"""{"__type":"a#InvalidSignatureException","message":"{{message}}"}""");
        Assert.Equal(
            isViolation ? Fate.Fault : Fate.NotApplied, DynamoCalls.Judge(HttpStatusCode.BadRequest, body).Fate);
    }
}
