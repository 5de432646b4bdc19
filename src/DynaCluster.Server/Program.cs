using DynaCluster.Server.Composition;
using DynaCluster.Server.Salvage;

return args is [SalvageCommand.Name, .. var rest]
    ? await new SalvageCommand(Console.Out, Console.Error).RunAsync(rest)
    : await ServerProgram.RunAsync(args);
