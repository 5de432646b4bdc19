using System.CommandLine;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna networks.</summary>
internal sealed class NetworkCommands(CliContext context)
{
    private readonly RecordCommands _records = new(context, AccessKind.Network);

    public Command Create() => new("networks", "Name address ranges, for the condition key aws:SourceVpce.")
    {
        Add(), Remove(), _records.List("List all networks."),
    };

    private static Argument<string[]> Ranges(ArgumentArity arity)
        => new("CIDR") { Description = "Address ranges, such as 10.0.0.0/16.", Arity = arity };

    private Command Add()
    {
        Argument<string[]> ranges = Ranges(ArgumentArity.OneOrMore);
        Command command = new("add", "Create a network, or add ranges to one.") { _records.Name, ranges };
        return _records.Run.Bind(command, async (client, _, parsed, token) =>
        {
            bool exists = await _records.FindAsync(client, parsed, token) is not null;
            AccessChange change = new()
            {
                Action = exists ? AccessAction.Update : AccessAction.Create,
                Record = new AccessRecord { Ranges = { parsed.GetRequiredValue(ranges) } },
            };
            await _records.ChangeAsync(client, parsed, change, token);
        });
    }

    private Command Remove()
    {
        Argument<string[]> ranges = Ranges(ArgumentArity.ZeroOrMore);
        Command command = new("remove", "Remove ranges from a network. Without ranges, delete the network.")
        {
            _records.Name, ranges,
        };
        return _records.Run.Bind(command, (client, _, parsed, token) => _records.ChangeAsync(
            client,
            parsed,
            parsed.GetValue(ranges) is { Length: > 0 } removed
                ? new() { Action = AccessAction.Update, Removed = new AccessRecord { Ranges = { removed } } }
                : new() { Action = AccessAction.Delete },
            token));
    }
}
