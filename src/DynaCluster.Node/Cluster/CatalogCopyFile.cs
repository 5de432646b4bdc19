using DynaCluster.Model.Encryption;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Node.Cluster;

/// <summary>The file in the data directory that holds the last catalog received from another node.</summary>
internal sealed class CatalogCopyFile(string folder, NodeKeys keys)
{
    public const string FileName = "catalog.copy";

    private readonly string _path = Path.Combine(folder, FileName);

    /// <returns>Null if the file is missing or unreadable, in which case the node fetches a new copy.</returns>
    public CatalogCopy? Load()
    {
        try
        {
            return File.Exists(_path) ? CatalogCopy.Parser.ParseFrom(keys.ReadFile(_path)) : null;
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or MasterKeyException)
        {
            return null;
        }
    }

    public void Save(CatalogCopy copy) => keys.WriteFile(_path, copy.ToByteArray());
}
