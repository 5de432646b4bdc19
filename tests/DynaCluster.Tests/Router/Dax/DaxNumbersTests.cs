using System.Formats.Cbor;
using System.Text;
using DynaCluster.Model.Numbers;
using DynaCluster.Router.Dax;

namespace DynaCluster.Tests.Router.Dax;

public sealed class DaxNumbersTests
{
    [Theory]
    [InlineData("0", "80")]
    [InlineData("1", "c11c0000")]
    [InlineData("-1", "3ee3fff0")]
    [InlineData("0.001", "be1c0000")]
    [InlineData("-0.5", "3f7ffff0")]
    [InlineData("123.456", "c321dd4008")]
    [InlineData("-999999", "390300cff4")]
    [InlineData("1000", "c41c00c000")]
    [InlineData("1E-130", "817fffff7f1c0000")]
    [InlineData("9.9E125", "fe8000007efa8010")]
    [InlineData("-9.9E125", "017fffff81057fe0")]
    public void A_sort_key_has_the_bytes_that_clients_send(string number, string bytes)
    {
        Assert.Equal(bytes, Convert.ToHexStringLower(DaxNumbers.ToSortKey(Encode(number))));
        Assert.Equal(Encode(number), Encode(DaxNumbers.ReadSortKey(Convert.FromHexString(bytes))));
    }

    [Theory]
    [InlineData("fb3fb999999999999a", "0.1")]
    [InlineData("3bffffffffffffffff", "-18446744073709551616")]
    [InlineData("c349010000000000000000", "-18446744073709551617")]
    [InlineData("c48221196ab3", "273.15")]
    public void Every_CBOR_form_of_a_number_is_read(string bytes, string number) => Assert.Equal(
        Encode(number), Encode(DaxNumbers.Read(CborExtensions.ReaderOf(Convert.FromHexString(bytes)))));

    [Fact]
    public void Random_numbers_survive_both_forms()
    {
        Random random = new(1);
        for (int round = 0; round < 20_000; round++)
        {
            byte[] number = Encode($"{random.GetString("+-", 1)}0.{random.Next(1, 10)}"
                + $"{random.GetString("00123456789", random.Next(38))}E{random.Next(-129, 127)}");
            CborWriter writer = CborExtensions.NewWriter();
            DaxNumbers.Write(writer, number);
            Assert.Equal(number, Encode(DaxNumbers.Read(CborExtensions.ReaderOf(writer.Encode()))));
            Assert.Equal(number, Encode(DaxNumbers.ReadSortKey(DaxNumbers.ToSortKey(number))));
        }
    }

    private static byte[] Encode(string number)
    {
        byte[] encoded = new byte[NumberCodec.EncodedLengthMax];
        Assert.Equal(NumberFault.None, NumberCodec.TryParse(Encoding.ASCII.GetBytes(number), encoded, out int length));
        return encoded[..length];
    }
}
