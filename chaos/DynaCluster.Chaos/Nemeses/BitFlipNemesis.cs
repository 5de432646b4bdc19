namespace DynaCluster.Chaos.Nemeses;

/// <summary>Flips one bit in the largest table file of a node's data groups. The node must replace that store.
/// </summary>
internal sealed class BitFlipNemesis() : Nemesis("bit-flip")
{
    private const double RepairSeconds = 90;

    public override async Task<string> StrikeAsync(Strike strike, NemesisField field, CancellationToken token)
    {
        await field.Cluster.TerminateAsync(strike.Node); // it flushes its stores
        FileInfo file;
        try
        {
            file = new DirectoryInfo(Path.Combine(field.Cluster.Places[strike.Node].Data, "groups"))
                .GetFiles("*.sst", SearchOption.AllDirectories).MaxBy(static one => one.Length)
                ?? throw new InvalidOperationException("The node has no table file.");
            await using FileStream stream = file.Open(FileMode.Open, FileAccess.ReadWrite);
            stream.Position = file.Length * strike.Variant / 2048; // in the first half, which holds data blocks
            int old = stream.ReadByte();
            stream.Position--;
            stream.WriteByte((byte)(old ^ 1));
        }
        finally
        {
            field.Cluster.Start(strike.Node);
        }

        await field.RequireAsync(
            $"the damaged file {file} is replaced", RepairSeconds, () => Task.FromResult(!File.Exists(file.FullName)),
            token);
        return $"{field.NameOf(strike.Node)}, group {file.Directory?.Parent?.Name}";
    }
}
