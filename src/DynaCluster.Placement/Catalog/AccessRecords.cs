using System.Collections.Immutable;
using System.Globalization;
using DynaCluster.Policies.Documents;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>The catalog's users, groups, roles, policies, networks, providers and resource policies. Immutable. The
/// records are shared and must not be modified.</summary>
public sealed class AccessRecords
{
    private readonly ImmutableDictionary<(AccessKind, string), AccessRecord> _records;
    private int _deletedTables = -1;

    private AccessRecords(ImmutableDictionary<(AccessKind, string), AccessRecord> records) => _records = records;

    public static AccessRecords Empty { get; } = new([]);

    public int Count => _records.Count;

    public int DeletedTableCount => _deletedTables is >= 0 and var known
        ? known
        : _deletedTables = _records.Keys.Count(static key => key.Item1 == AccessKind.DeletedTable);

    public bool HasResourcePolicies
        => _records.Values.Any(static one => one.Kind is AccessKind.TablePolicy or AccessKind.StreamPolicy);

    /// <summary>The name of the record that holds the policy of a table or stream.</summary>
    public static string NameOf(uint id) => id.ToString(CultureInfo.InvariantCulture);

    /// <summary>The word for a kind in messages.</summary>
    public static string WordOf(AccessKind kind) => kind.ToString().ToLowerInvariant();

    /// <summary>The kind of record that a user, role, session or provider in a policy stands for.</summary>
    public static AccessKind KindOf(PrincipalName principal) => principal.Kind switch
    {
        PrincipalKind.User => AccessKind.User,
        PrincipalKind.Federated => AccessKind.Provider,
        _ => AccessKind.Role,
    };

    public AccessRecord? Find(AccessKind kind, string name) => _records.GetValueOrDefault((kind, name));

    /// <summary>Ascending by name.</summary>
    public IEnumerable<AccessRecord> Of(AccessKind kind)
        => _records.Values.Where(record => record.Kind == kind).OrderBy(static one => one.Name, StringComparer.Ordinal);

    /// <summary>Returns this instance if there is no change.</summary>
    public AccessRecords With(IReadOnlyList<AccessRecord> removed, IReadOnlyList<AccessRecord> stored)
        => removed.Count + stored.Count == 0 ? this : new(_records
            .RemoveRange(removed.Select(static one => (one.Kind, one.Name)))
            .SetItems(stored.Select(static one => KeyValuePair.Create((one.Kind, one.Name), one))));

    /// <returns>The removed records have only their kind and name.</returns>
    public (IEnumerable<AccessRecord> Removed, IEnumerable<AccessRecord> Stored) ChangesSince(AccessRecords earlier)
        => ReferenceEquals(this, earlier) ? ([], []) : (
            earlier._records.Values.Where(one => Find(one.Kind, one.Name) is null)
                .Select(static one => new AccessRecord { Kind = one.Kind, Name = one.Name }),
            _records.Values.Where(one => !ReferenceEquals(earlier.Find(one.Kind, one.Name), one)));
}
