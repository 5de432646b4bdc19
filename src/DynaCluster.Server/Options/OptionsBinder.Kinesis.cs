using DynaCluster.Model;

namespace DynaCluster.Server.Options;

public sealed partial class OptionsBinder
{
    /// <summary>Below this, a few large writes would overflow the backlog of a healthy stream.</summary>
    private const long KinesisBacklogBytesMin = 16 * 1024 * 1024;

    private ServerOptions WithKinesis(ServerOptions options)
    {
        if (ServiceUrl(OptionTable.KinesisEndpoint, "https://kinesis.us-east-1.amazonaws.com") is not { } endpoint)
        {
            OptionDefinition[] others =
                [OptionTable.KinesisRegion, OptionTable.KinesisCredentials, OptionTable.KinesisBacklog];
            foreach (OptionDefinition unused in others.Where(option => values.Find(option) is not null))
            {
                UnquotedFault(unused, "requires --kinesis-endpoint");
            }

            return options;
        }

        if (!options.IsStorage)
        {
            UnquotedFault(OptionTable.KinesisEndpoint, "needs the storage role, which sends the records");
        }

        long backlog = Size(OptionTable.KinesisBacklog) ?? long.MaxValue;
        if (backlog < KinesisBacklogBytesMin)
        {
            Fault(OptionTable.KinesisBacklog, "must be at least 16MiB");
        }

        string region = values.Find(OptionTable.KinesisRegion) is null
            ? options.Region
            : Name(OptionTable.KinesisRegion, options.Region);
        return options with
        {
            Kinesis = new(endpoint, region, UsesInstanceCredentials(OptionTable.KinesisCredentials), backlog),
        };
    }
}
