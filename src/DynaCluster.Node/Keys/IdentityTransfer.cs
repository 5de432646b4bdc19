using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using Google.Protobuf;

namespace DynaCluster.Node.Keys;

/// <summary>Exports all identities with their ids and keys, and imports them into another cluster.</summary>
internal sealed class IdentityTransfer(KeyEditor editor)
{
    /// <summary>The format of a new export. Lower ones are read too.</summary>
    private const uint Format = 2;

    /// <summary>An import is stored in several log entries of about this size.</summary>
    private const int BatchBytes = 256 * 1024;

    /// <summary>The order of an import. A record refers only to records of earlier kinds.</summary>
    private static readonly AccessKind[] s_order =
    [
        AccessKind.Network, AccessKind.Provider, AccessKind.Policy, AccessKind.Group, AccessKind.User, AccessKind.Role,
    ];

    /// <param name="secretOf">Returns null if the secret is lost.</param>
    public static IdentityExport Export(CatalogSnapshot catalog, Func<AccessKeyDefinition, string?> secretOf) => new()
    {
        Format = Format,
        DeletedKeys = { catalog.Identities.DeletedKeys },
        Records =
        {
            s_order.SelectMany(kind
                => kind == AccessKind.User ? new AccessDirectory(catalog).All(kind) : catalog.Access.Of(kind)),
        },
        Keys =
        {
            catalog.Identities.Users.SelectMany(static user => user.Keys, (user, key) => new ExportedKey
            {
                User = user.Name,
                KeyId = key.Id,
                Secret = secretOf(key) ?? "",
                Disabled = key.Disabled,
                CreatedAtMs = key.CreatedAtMs,
            }),
        },
    };

    /// <returns>What was created and skipped, and the warnings.</returns>
    public async Task<Outcome<AccessChangeResponse>> ImportAsync(
        IdentityExport export, RequestOrigin? origin, CancellationToken token)
    {
        CatalogSnapshot before = editor.State.Catalog.Current;
        HashSet<ExportedKey> skipped = [.. FindDeleted(export, before)];
        ExportedKey[] keys = [.. export.Keys.Where(key => key.Secret.Length > 0 && !skipped.Contains(key))];
        Outcome<ulong> sealing = Check(export, keys) is { } invalid ? invalid : await editor.SealingKeyAsync(token);
        if (sealing.Error is not null)
        {
            return sealing.Error;
        }

        ILookup<string, AccessKeyDefinition> sealedKeys = keys.ToLookup(static key => key.User, key
            => new AccessKeyDefinition(editor.State.Keyring.Seal(new(key.KeyId, key.Secret), sealing.Value))
            {
                Disabled = key.Disabled,
                CreatedAtMs = key.CreatedAtMs,
            });
        AccessChange[] changes = [.. export.Records.OrderBy(static record => Array.IndexOf(s_order, record.Kind))
            .Select(record => new AccessChange
            {
                Action = AccessAction.Import,
                Record = record,
                Keys = { record.Kind == AccessKind.User ? sealedKeys[record.Name] : [] },
            })];
        ApiError? error = DryRun(changes);
        AccessChanges[] deleted = export.DeletedKeys.Count == 0 ? [] : [new() { DeletedKeys = { export.DeletedKeys } }];
        foreach (AccessChanges batch in Batches(changes).Concat(deleted))
        {
            error ??= await editor.ChangeAsync(new IdentityChange { Access = batch }, origin, token);
        }

        return error is not null ? error : Report(export, before);
    }

    private static bool Has(CatalogSnapshot catalog, ExportedKey key)
        => AccessRules.FindKey(catalog.Identities, key.KeyId) is not null;

    private static IEnumerable<ExportedKey> FindDeleted(IdentityExport export, CatalogSnapshot catalog)
        => from key in export.Keys
           join user in export.Records.Where(static one => one.Kind == AccessKind.User) on key.User equals user.Name
           where catalog.Identities.WasDeleted(user.Id, key.KeyId) && !Has(catalog, key)
           select key;

    private AccessChangeResponse Report(IdentityExport export, CatalogSnapshot before)
    {
        CatalogSnapshot after = editor.State.Catalog.Current;
        PolicyWarnings warnings = new(editor.State.DirectoryOf(after), editor.State.Time);
        HashSet<string> users = [.. before.Identities.Users.Select(static user => user.Name)];
        ExportedKey[] skipped = [.. FindDeleted(export, after)];
        static string NameOf(AccessRecord record) => $"{AccessRecords.WordOf(record.Kind)} {record.Name}";
        return new AccessChangeResponse
        {
            Created =
            {
                from record in export.Records
                where record.Kind == AccessKind.User
                    ? !users.Contains(record.Name)
                    : before.Access.Find(record.Kind, record.Name) is null
                select NameOf(record),
                from key in export.Keys
                where Has(after, key) && !Has(before, key)
                select $"access key {key.KeyId} of {key.User}",
            },
            SkippedKeys = { skipped.Select(static key => key.KeyId) },
            Warnings =
            {
                skipped.Select(static key => $"The access key {key.KeyId} of {key.User} was skipped, because it has "
                    + "been deleted here. If the user needs a key, run `dyna keys create`."),
                from record in export.Records from warning in warnings.Of(record) select $"{NameOf(record)}: {warning}",
            },
        };
    }

    private static IEnumerable<AccessChanges> Batches(AccessChange[] changes)
    {
        int bytes = 0;
        return changes.GroupBy(change => (bytes += change.CalculateSize()) / BatchBytes)
            .Select(static batch => new AccessChanges { Changes = { batch } });
    }

    private ApiError? Check(IdentityExport export, ExportedKey[] keys)
    {
        HashSet<string> users =
            [.. export.Records.Where(static one => one.Kind == AccessKind.User).Select(static one => one.Name)];
        return export.Format is 0 or > Format
                ? ApiErrors.Validation(
                    $"The file has format {export.Format}, but this version reads 1 to {Format}. Use a file "
                    + "from `dyna users export`, and the version that wrote it or a later one.")
            : Array.Find(keys, key => !users.Contains(key.User)) is { } stray
                ? ApiErrors.Validation($"The file has a key of the user {stray.User}, but not that user.")
            : keys.Select(key => editor.CheckKey(new AccessCredentials(key.KeyId, key.Secret)))
                .FirstOrDefault(static error => error is not null);
    }

    /// <summary>Applies the rules to this node's copy of the catalog, without storing anything.</summary>
    private ApiError? DryRun(AccessChange[] changes)
    {
        CatalogSnapshot catalog = editor.State.Catalog.Current;
        long bytes = Enum.GetValues<AccessKind>().SelectMany(catalog.Access.Of).Sum(static one => one.CalculateSize());
        CatalogEdit edit = new(key => ((CatalogRecord)key[0] switch
        {
            CatalogRecord.Cluster => catalog.Cluster,
            CatalogRecord.Counters => new CatalogCounters { AccessBytes = bytes },
            CatalogRecord.Identities => catalog.Identities,
            CatalogRecord.Access
                => catalog.Access.Find((AccessKind)key[1], System.Text.Encoding.UTF8.GetString(key[2..])),
            _ => (IMessage?)null,
        })?.ToByteArray().AsMemory());
        return new AccessRules(edit, editor.State.Time.GetUtcNow(), new Random(0))
            .Apply(new IdentityChange { Access = new AccessChanges { Changes = { changes } } });
    }
}
