using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using Grpc.Core;

namespace DynaCluster.Node.Keys;

/// <summary>
/// The operator's API for access control, served by any node. The listener has already checked who may call it.
/// </summary>
internal sealed class AccessService(KeyEditor editor) : Access.AccessBase
{
    private AccessDirectory Directory => editor.State.DirectoryOf(editor.State.Catalog.Current);

    public override async Task<AccessChangeResponse> CreateKey(CreateKeyRequest request, ServerCallContext context)
    {
        bool isNew = request.KeyId.Length == 0 && request.Secret.Length == 0;
        AccessCredentials key = isNew ? AccessCredentials.Create() : new(request.KeyId, request.Secret);
        AddKeyChange change = new() { User = request.User, Policy = request.Policy };
        ApiError? error =
            await editor.AddAsync(key, change, context.FindOrigin(), context.CancellationToken, request.NeedsUser);
        if (error is not null || AccessRules.FindKey(editor.Identities, key.KeyId) is not var (user, stored))
        {
            return await RespondAsync(error ?? ApiErrors.KeyNotFound, context);
        }

        AccessChangeResponse response = await RespondAsync(null, context);
        response.Key = ReportOf(user, stored);
        response.Secret = isNew ? key.Secret : "";
        return response;
    }

    public override Task<AccessChangeResponse> DisableKey(KeyRequest request, ServerCallContext context)
        => ChangeAsync(new IdentityChange { DisableKey = request.KeyId, Owner = request.User }, context);

    public override Task<AccessChangeResponse> EnableKey(KeyRequest request, ServerCallContext context)
        => ChangeAsync(new IdentityChange { EnableKey = request.KeyId, Owner = request.User }, context);

    public override Task<AccessChangeResponse> DeleteKey(KeyRequest request, ServerCallContext context)
        => ChangeAsync(new IdentityChange { DeleteKey = request.KeyId, Owner = request.User }, context);

    public override Task<AccessChangeResponse> RequireCredentials(
        RequireCredentialsRequest request, ServerCallContext context)
        => ChangeAsync(new IdentityChange { RequireCredentials = true }, context);

    public override Task<ListKeysResponse> ListKeys(ListKeysRequest request, ServerCallContext context)
        => Task.FromResult(
            new ListKeysResponse { Keys = { editor.Identities.Users.SelectMany(static user => user.Keys, ReportOf) } });

    public override async Task<AuthReportResponse> AuthReport(AuthReportRequest request, ServerCallContext context)
        => new()
        {
            CredentialsRequired = editor.Identities.CredentialsRequired,
            Nodes = { await editor.AskAllAsync(context.CancellationToken) },
            ResourcePolicies = { ResourcesWithPolicies(editor.State.Catalog.Current) },
        };

    public override async Task<AccessChangeResponse> ChangeAccess(AccessChange request, ServerCallContext context)
    {
        if (request.Action == AccessAction.Import || request.Keys.Count > 0)
        {
            return new AccessChangeResponse { Refusal = "Use ImportIdentities to import identities and keys." };
        }

        if (request is { Strict: true, Action: AccessAction.Create, Record: { } created } && Directory.All(created.Kind)
            .FirstOrDefault(one => one.Name.Equals(created.Name, StringComparison.OrdinalIgnoreCase)) is { } taken)
        {
            return await RespondAsync(
                ApiErrors.AccessRecordExists(AccessRecords.WordOf(taken.Kind), taken.Name), context);
        }

        AccessChangeResponse response =
            await ChangeAsync(new IdentityChange { Access = new AccessChanges { Changes = { request } } }, context);
        PolicyWarnings warnings = new(Directory, editor.State.Time);
        response.Warnings.Add(response.Refusal.Length > 0 ? [] : (request.Action, request.Record.Kind) switch
        {
            (_, AccessKind.Provider) => warnings.OfProvider(request.Record),
            (AccessAction.Create or AccessAction.Update or AccessAction.AddVersion, _) => warnings.Of(request.Record),
            (_, AccessKind.Network)
                => PolicyWarnings.OfDeletedNetwork(request.Record.Name, editor.State.Catalog.Current),
            _ => [],
        });
        return response;
    }

    public override Task<ListAccessResponse> ListAccess(ListAccessRequest request, ServerCallContext context)
        => Task.FromResult(new ListAccessResponse
        {
            Records =
            {
                Directory.All(request.Kind).Where(record => request.Name.Length == 0 || record.Name == request.Name),
            },
        });

    public override Task<CheckAccessResponse> CheckAccess(CheckAccessRequest request, ServerCallContext context)
    {
        Outcome<CheckAccessResponse> result = AccessCheck.Run(request, editor.State);
        return Task.FromResult(result.Error is { } error ? new() { Refusal = error.Message } : result.Value);
    }

    public override Task<IdentityExport> ExportIdentities(ExportIdentitiesRequest request, ServerCallContext context)
    {
        IdentityExport export = editor.Export();
        export.DeletedKeys.Clear();
        return Task.FromResult(export);
    }

    public override async Task<AccessChangeResponse> ImportIdentities(IdentityExport request, ServerCallContext context)
    {
        Outcome<AccessChangeResponse> imported =
            await editor.ImportAsync(request, context.FindOrigin(), context.CancellationToken);
        AccessChangeResponse response = await RespondAsync(imported.Error, context);
        response.MergeFrom(imported.Error is null ? imported.Value : null);
        return response;
    }

    public override async Task<AccessChangeResponse> RotateKeyring(
        RotateKeyringRequest request, ServerCallContext context)
        => await RespondAsync(await editor.RotateAsync(context.FindOrigin(), context.CancellationToken), context);

    private IEnumerable<string> ResourcesWithPolicies(CatalogSnapshot catalog)
    {
        bool Has(AccessKind kind, uint id) => catalog.Access.Find(kind, AccessRecords.NameOf(id)) is not null;
        return catalog.Tables.Select(static table => table.Definition)
            .Where(table => Has(AccessKind.TablePolicy, table.Id)).Select(table => Directory.TableArn(table.Name))
            .Concat(catalog.Streams.Where(stream => Has(AccessKind.StreamPolicy, stream.Id))
                .Select(stream => $"{Directory.TableArn(stream.TableName)}/stream/{stream.Label}"));
    }

    private async Task<AccessChangeResponse> ChangeAsync(IdentityChange change, ServerCallContext context)
        => await RespondAsync(
            await editor.ChangeAsync(change, context.FindOrigin(), context.CancellationToken), context);

    private async Task<AccessChangeResponse> RespondAsync(ApiError? error, ServerCallContext context)
    {
        if (error is not null)
        {
            return new AccessChangeResponse
            {
                Refusal = error.Type == ApiErrors.InternalFailure.Type
                    ? "The outcome of the change is unknown. List the keys or identities to see whether it was made."
                    : error.Message,
                RefusalCode = (uint)(error.Status == 503 ? ErrorCode.NotApplied : error.Code),
            };
        }

        NodeAuthReport[] nodes = await editor.AskAllAsync(context.CancellationToken);
        return new AccessChangeResponse
        {
            UnawareNodes = { nodes.Where(static node => node.Silence.Length > 0).Select(static node => node.Node) },
        };
    }

    private KeyReport ReportOf(UserDefinition user, AccessKeyDefinition key) => new()
    {
        KeyId = key.Id,
        User = user.Name,
        Policy = string.Join(',', Directory.Find(AccessKind.User, user.Name)?.Policies ?? []),
        Disabled = key.Disabled,
        SecretLost = editor.State.Keyring.Open(key) is null,
        CreatedAtMs = key.CreatedAtMs,
    };
}
