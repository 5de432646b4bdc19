using DynaCluster.Jobs.Backups;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Splitting;

namespace DynaCluster.Tests.Model.Errors;

public sealed class ErrorCodesTests
{
    private const string Empty = "The AttributeValue for a key attribute cannot contain an empty string value.";
    private const string NotValid = "One or more parameter values are not valid. ";

    /// <summary>The texts that versions without codes send, and compare when they receive them. Do not edit a text here
    /// while an upgrade from such a version is supported.</summary>
    private static readonly (ErrorCode Code, string Older, string Today)[] s_compared =
    [
        Of(ApiErrors.NotApplied, "The service is unavailable. Please try again shortly."),
        Of(ApiErrors.InternalFailure, "Internal server error"),
        Of(ApiErrors.UpdateOperandType(), "An operand in the update expression has an incorrect data type"),
        Of(ApiErrors.KeyEmpty("pk", "string"), $"{NotValid}{Empty} Key: pk"),
        Of(
            ApiErrors.IndexKeyEmpty("owner", "by-owner", "string"),
            $"{NotValid}A value specified for a secondary index key is not supported. {Empty} IndexName: by-owner, "
                + "IndexKey: owner"),
        Of(
            ApiErrors.UpdatedIndexKeyEmpty("string"),
            $"{NotValid}The update expression attempted to update a secondary index key to a value that is not "
                + $"supported. {Empty}"),
        Of(
            ApiErrors.ScaledResourceMissing("table/a/index/b"),
            "DynamoDB table or index does not exist: table/a/index/b"),
        Of(ApiErrors.RegionNotFound("eu-west-1"), "There is no other region named eu-west-1."),
        Of(
            ApiErrors.NotAuthorized("ann", "dynacluster:Status", "*", "because of a Deny"),
            "User: ann is not authorized to perform: dynacluster:Status on resource: * because of a Deny"),
        Of(
            ApiErrors.NodesKnowNoBackups,
            "Backups are not available: every node must run this version, without --hold-level. See `dyna status`."),
        Of(ApiErrors.JournalMoved, "The group's journal position has moved."),
        (
            CopyComparison.ItemsDiffer(3).Code,
            "The archive gives other items than the table has in group 3. Earlier times can no longer be restored. "
                + "Please report this as a bug.",
            CopyComparison.ItemsDiffer(3).Text),
        (ErrorCode.NoArchiveOption, "it was started without --archive", ArchiveMonitor.NoArchiveOption),
        (
            ErrorCode.TooManyIndexesToSplit,
            "the group has too many indexes for one log entry; delete unused tables",
            GroupSplitter.TooManyIndexes),
    ];

    [Fact]
    public void Texts_that_older_versions_compare_are_unchanged()
        => Assert.All(s_compared, static text => Assert.Equal(text.Older, text.Today));

    [Fact]
    public void Texts_of_older_versions_get_the_codes_that_they_have_today()
        => Assert.All(s_compared, static text =>
        {
            Assert.NotEqual(ErrorCode.None, text.Code);
            Assert.Equal(text.Code, ErrorCodes.Of(0, text.Older));
        });

    [Fact]
    public void A_code_takes_precedence_over_the_text()
        => Assert.Equal(ErrorCode.JournalMoved, ErrorCodes.Of((uint)ErrorCode.JournalMoved, "Internal server error"));

    [Theory]
    [InlineData("")]
    [InlineData("The conditional request failed")]
    [InlineData("One or more parameter values were invalid: Empty attribute name")]
    [InlineData("User: ann cannot do this")]
    public void Other_texts_have_no_code(string message) => Assert.Equal(ErrorCode.None, ErrorCodes.Of(0, message));

    [Fact]
    public void A_statement_loses_the_name_of_its_expression_only_once()
    {
        ApiError error = ApiErrors.WithoutExpressionName(
            ApiErrors.InvalidExpression("UpdateExpression", "Invalid function name; function: f"));
        Assert.Equal((ErrorCode.None, "Invalid function name; function: f"), (error.Code, error.Message));
    }

    private static (ErrorCode Code, string Older, string Today) Of(ApiError error, string older)
        => (error.Code, older, error.Message);
}
