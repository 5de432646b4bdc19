using DynaCluster.Cli;
using DynaCluster.Cli.Lab;

namespace DynaCluster.Tests.Cli.Lab;

public sealed class LabRegionsTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("dynacluster-lab-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void One_region_lies_in_the_labs_own_folder()
    {
        using LabRegions lab = LabRegions.Make(_root, null);
        Assert.Equal([_root], lab.Folders.Select(folder => folder.Path));
    }

    [Fact]
    public void Several_regions_lie_in_folders_of_their_own()
    {
        using LabRegions lab = LabRegions.Make(_root, 2);
        Assert.Equal(["us-east-1", "eu-west-1"], lab.Folders.Select(folder => Path.GetFileName(folder.Path)));
    }

    [Fact]
    public void A_lab_keeps_its_number_of_regions()
    {
        Save(2);
        Assert.Contains(
            "has 2 regions",
            Assert.Throws<CliException>(() => LabRegions.Make(_root, 3)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_region_is_found_by_its_name()
    {
        Save(2);
        Assert.Equal(Path.Combine(_root, "eu-west-1"), LabRegions.FolderOf(_root, "eu-west-1"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("mars-north-1")]
    public void Of_several_regions_one_has_to_be_named(string? region)
    {
        Save(2);
        Assert.Contains(
            "--region us-east-1 or eu-west-1",
            Assert.Throws<CliException>(() => LabRegions.FolderOf(_root, region)).Message,
            StringComparison.Ordinal);
    }

    private void Save(int regions)
    {
        for (int i = 0; i < regions; i++)
        {
            LabState state = LabState.Create(1, 1, 9100 + (i * LabPorts.RegionStep)) with
            {
                Region = LabRegions.Names[i],
            };
            state.Save(Path.Combine(_root, state.Region));
        }
    }
}
