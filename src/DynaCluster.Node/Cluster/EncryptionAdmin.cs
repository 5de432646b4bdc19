using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Node.Cluster;

/// <summary>The operator's calls for encryption at rest.</summary>
internal sealed class EncryptionAdmin(AdminServiceParts parts)
{
    public async Task<EncryptionStatusResponse> StatusAsync(CancellationToken token)
    {
        CatalogSnapshot catalog = await RefreshAsync(token);
        NodeQueries questions = new(parts.Identity, catalog, parts.Clients);
        NodeEncryption[] nodes = await Task.WhenAll(catalog.Nodes.Values.Where(questions.TakesPart)
            .OrderBy(static node => node.Id).Select(node => questions.EncryptionAsync(node, token)));
        if (catalog.Cluster.Encryption is not { } state)
        {
            return new EncryptionStatusResponse { Obstacle = ObstacleOf(catalog), Nodes = { nodes } };
        }

        ArchiveEncryption? archive = catalog.HasArchive() ? state.Archive : null;
        bool areConverted = nodes.All(static node => node is { Silence: "", Pending.Count: 0 })
            && state.HaveReached(catalog.Nodes.Values, state.Generation);
        ulong[] known = [.. nodes.SelectMany(static node => node.MasterKeys).Distinct()];
        ArchiveKeyUse? use =
            known.Length > 1 && catalog.MayHaveArchive() ? await parts.Node.SurveyArchiveKeys(token) : null;
        return new EncryptionStatusResponse
        {
            ArchiveKeyUse = use,
            Generation = state.Generation,
            Nodes = { nodes },
            Archive = archive,
            KeyringNeedsRotation = catalog.NeedsKeyringRotation(),
            NodesConverted = areConverted,
            Complete = areConverted && archive is not { HasPlainFiles: true } && !catalog.NeedsKeyringRotation(),
            NeededMasterKeys =
            {
                nodes.Select(static node => node.MasterKeys.FirstOrDefault()).Append(archive?.MasterKey ?? 0)
                    .Concat(known.Where(key => use is not null
                        && (use.Problem.Length > 0 || use.Needed.Any(needed => needed.MasterKey == key))))
                    .Concat(archive?.MissingMasterKeys ?? []).Where(static id => id != 0).Distinct(),
            },
            ArchiveNeedsRewrap = archive is not null
                && (archive.MasterKey == 0 || archive.MasterKey != catalog.CommonMasterKey()),
        };
    }

    public async Task<RotateDataKeysResponse> RotateAsync(RequestOrigin? origin, CancellationToken token)
    {
        CatalogSnapshot catalog = await RefreshAsync(token);
        if (catalog.Cluster.Encryption is not { } state)
        {
            return new RotateDataKeysResponse { Refusal = ApiErrors.NotEncrypted(ObstacleOf(catalog)).Message };
        }

        CatalogResponse response = await parts.Cluster.AskAsync(
            new CatalogRequest { Encryption = new() { RotateFrom = state.Generation }, Origin = origin }, token);
        if (response.ErrorType.Length == 0)
        {
            return new() { Generation = state.Generation + 1 };
        }

        return response.ErrorStatus < 500
            ? new() { Refusal = response.ErrorMessage }
            : new() { Refusal = "The catalog's leader did not answer. See `dyna encryption status` before you retry." };
    }

    private static string ObstacleOf(CatalogSnapshot catalog) => EncryptionFacts.ObstacleOf(catalog.Nodes.Values)
        ?? "This temporary database encrypts its files as soon as a table has an SSESpecification.";

    /// <summary>Returns the leader's latest catalog, or this node's copy if the catalog has no leader.</summary>
    private async Task<CatalogSnapshot> RefreshAsync(CancellationToken token)
    {
        CatalogResponse response = await parts.Cluster.AskAsync(new CatalogRequest { Refresh = new() }, token);
        await parts.View.WaitForAsync(response.Revision, token);
        return parts.View.Current;
    }
}
