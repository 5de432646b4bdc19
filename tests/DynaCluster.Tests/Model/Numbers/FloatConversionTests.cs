using System.Globalization;
using System.Text;
using CsCheck;
using DynaCluster.Model.Numbers;

namespace DynaCluster.Tests.Model.Numbers;

public sealed class FloatConversionTests
{
    private static readonly Gen<float> s_floats = Gen.Int.Select(BitConverter.Int32BitsToSingle).Where(float.IsFinite);

    [Fact]
    public void A_number_rounds_to_the_float_and_the_double_that_the_runtime_parses()
        => NumberText.Generator.Sample(AssertRounded, iter: 20_000);

    /// <summary>Rounding to a double first would make ties of these.</summary>
    [Fact]
    public void A_number_beside_the_middle_of_two_floats_rounds_to_the_nearer_one()
        => Gen.Select(s_floats.Where(static one => float.IsFinite(MathF.BitIncrement(one))), Gen.Int[8, 37]).Sample(
            static (low, digits) => AssertRounded(
                (((double)low + MathF.BitIncrement(low)) / 2).ToString($"E{digits}", CultureInfo.InvariantCulture)),
            iter: 20_000);

    [Theory]
    [InlineData("3.4028235677973366e38")]
    [InlineData("3.4028235677973367e38")]
    [InlineData("1.000000059604644775390625")]
    [InlineData("7.1e-46")]
    [InlineData("-1e-130")]
    public void The_edges_of_the_range_round_correctly(string text) => AssertRounded(text);

    [Fact]
    public void A_formatted_float_has_a_fraction_and_reads_back() => s_floats.Sample(
        static value =>
        {
            byte[] buffer = new byte[NumberCodec.TextLengthMax];
            string text = Encoding.ASCII.GetString(buffer, 0, NumberCodec.FormatSingle(value, buffer));
            Assert.Matches(@"^-?\d+\.\d+$", text);
            Assert.Equal(value, NumberCodec.ToSingle(NumberText.Encode(text)));
        },
        iter: 5000);

    private static void AssertRounded(string text)
    {
        byte[] encoded = NumberText.Encode(text);
        float expected = float.Parse(text, CultureInfo.InvariantCulture) + 0f;
        Assert.Equal(
            (BitConverter.SingleToInt32Bits(expected), float.IsFinite(expected),
                double.Parse(text, CultureInfo.InvariantCulture)),
            (BitConverter.SingleToInt32Bits(NumberCodec.ToSingle(encoded)), NumberCodec.IsFiniteSingle(encoded),
                NumberCodec.ToDouble(encoded)));
    }
}
