using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Kinesis;

/// <summary>EnableKinesisStreamingDestination, UpdateKinesisStreamingDestination or
/// DisableKinesisStreamingDestination.</summary>
/// <param name="status">The status that the operation gives the destination.</param>
internal sealed class ChangeKinesisDestinationOperation(RouterContext context, string verb, KinesisStatus status)
    : MessageOperation<KinesisStreaming, KinesisStreaming>(verb + "KinesisStreamingDestination")
{
    private const int ArnLengthMin = 37;
    private const int ArnLengthMax = 1024;

    private bool IsUpdate => status == KinesisStatus.Updating;

    protected override IEnumerable<Demand> DemandsOf(KinesisStreaming request) => PolicyAction.DenyOnly["kinesis"]
        .Where(_ => status != KinesisStatus.Disabling && request.StreamArn.Split(':') is ["arn", _, "kinesis", ..])
        .Reverse().Select(action => new Demand(action, request.StreamArn)).Prepend(new(Name, request.TableName));

    protected override async ValueTask<Outcome<KinesisStreaming>> ActAsync(
        KinesisStreaming request, RequestAccess access, CancellationToken token)
    {
        KinesisStreamingConfiguration? settings =
            IsUpdate ? request.UpdateKinesisStreamingConfiguration : request.EnableKinesisStreamingConfiguration;
        string? precision = settings is { HasApproximateCreationDateTimePrecision: true }
            ? settings.ApproximateCreationDateTimePrecision
            : null;
        Outcome<string> name = TableNameWire.Of(request.HasTableName ? request.TableName : null, context.Options);
        if ((name.Error ?? Check(request, precision)) is { } invalid)
        {
            return invalid;
        }

        KinesisChange change =
            new() { Table = name.Value, StreamArn = request.StreamArn, Status = status, Precision = precision ?? "" };
        Outcome<TableDefinition> changed =
            await context.ChangeTableAsync(access, name.Value, new CatalogRequest { Kinesis = change }, token);
        return changed.Error is { } error ? error : new KinesisStreaming
        {
            TableName = name.Value,
            StreamArn = request.StreamArn,
            DestinationStatus = DescribeKinesisDestinationOperation.WordOf(status),
            EnableKinesisStreamingConfiguration = status == KinesisStatus.Enabling ? settings ?? new() : null,
            UpdateKinesisStreamingConfiguration = IsUpdate ? settings : null,
        };
    }

    private ApiError? Check(KinesisStreaming request, string? precision)
    {
        Constraints constraints = default;
        constraints.Required(request.HasStreamArn, "streamArn");
        if (request.HasStreamArn)
        {
            constraints.Length(request.StreamArn.Length, ArnLengthMin, ArnLengthMax, request.StreamArn, "streamArn");
        }

        constraints.OneOf(
            precision,
            (IsUpdate ? "update" : "enable") + "KinesisStreamingConfiguration.approximateCreationDateTimePrecision",
            KinesisFacts.Milliseconds,
            KinesisFacts.Microseconds);
        return constraints.Error ?? (IsUpdate && precision is null ? ApiErrors.KinesisPrecisionMissing : null);
    }
}
