using DynaCluster.Simulation.Runs;

return new SimulationCommand().Run(args, Console.Out, Console.Error);
