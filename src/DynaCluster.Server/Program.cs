using DynaCluster.Server.Composition;
using DynaCluster.Server.Salvage;
using DynaCluster.Storage.Engines;

GlibcMemory.Configure();
return args is [SalvageCommand.Name, .. var rest]
    ? await new SalvageCommand(Console.Out, Console.Error).RunAsync(rest)
    : await ServerProgram.RunAsync(args);
