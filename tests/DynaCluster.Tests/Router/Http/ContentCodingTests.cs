using DynaCluster.Router.Http;

namespace DynaCluster.Tests.Router.Http;

/// <summary>Which Accept-Encoding headers get a compressed response.</summary>
public sealed class ContentCodingTests
{
    [Theory]
    [InlineData("gzip", true)]
    [InlineData("gzip;q=1.0", true)]
    [InlineData("gzip;q=0.001", true)]
    [InlineData("br;q=0, gzip; q=0.50", true)]
    [InlineData("gzip;q=0", false)]
    [InlineData("gzip;q=0.", false)]
    [InlineData("gzip;q=0.0", false)]
    [InlineData("identity, GZIP ; Q=0.000", false)]
    public void A_response_is_compressed_unless_the_weight_of_gzip_is_zero(string header, bool isCompressed)
        => Assert.Equal(isCompressed, ContentCoding.Encode(header, new byte[2048]) is not null);
}
