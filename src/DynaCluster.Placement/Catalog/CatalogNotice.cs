namespace DynaCluster.Placement.Catalog;

/// <summary>A consequence of a catalog change that nobody in this region requested.</summary>
public abstract record CatalogNotice
{
    /// <summary>This region's replica has become an independent table.</summary>
    public sealed record ReplicaKept(string Table, string Reason) : CatalogNotice;

    /// <summary>This region's replica stays a member, because another region could not receive its writes.</summary>
    public sealed record DisassociationFailed(string Table, string Region) : CatalogNotice;

    /// <summary>A table keeps its consistency mode, although a client has asked to change it.</summary>
    public sealed record HandoverCancelled(string Table, string Reason) : CatalogNotice;

    /// <summary>A mirror has lost its membership, and is kept as a read-only table.</summary>
    public sealed record MirrorKept(string Table, string Reason) : CatalogNotice;

    /// <summary>A change of a shared setting has lost against a concurrent one.</summary>
    public sealed record SettingDiscarded(string Table, string Setting, string Reason) : CatalogNotice;
}
