using System.Net;

namespace DynaCluster.Router.Dax;

/// <summary>A node to which DAX clients may send requests.</summary>
public sealed record DaxNode(ulong Id, IPEndPoint Address, string Zone);
