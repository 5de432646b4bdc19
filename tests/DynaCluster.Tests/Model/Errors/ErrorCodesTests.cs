using DynaCluster.Model.Errors;

namespace DynaCluster.Tests.Model.Errors;

public sealed class ErrorCodesTests
{
    [Theory]
    [InlineData("it was started without --archive", ErrorCode.NoArchiveOption)]
    [InlineData("The archive gives other items than the table has in group 3.", ErrorCode.ArchiveItemsDiffer)]
    [InlineData("it has a different archive", ErrorCode.None)]
    public void A_text_in_an_old_catalog_gets_the_code_that_it_has_today(string message, ErrorCode code)
        => Assert.Equal(code, ErrorCodes.OfStored(0, message));

    [Fact]
    public void A_code_takes_precedence_over_the_text() => Assert.Equal(
        ErrorCode.JournalMoved, ErrorCodes.OfStored((uint)ErrorCode.JournalMoved, "it was started without --archive"));

    [Fact]
    public void A_statement_loses_the_name_of_its_expression_only_once()
    {
        ApiError error = ApiErrors.WithoutExpressionName(
            ApiErrors.InvalidExpression("UpdateExpression", "Invalid function name; function: f"));
        Assert.Equal((ErrorCode.None, "Invalid function name; function: f"), (error.Code, error.Message));
    }
}
