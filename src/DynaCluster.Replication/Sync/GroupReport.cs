using System.Collections.Immutable;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Replication.Sync;

/// <summary>What one group has reported on its lanes, put together from complete and partial reports.</summary>
/// <param name="Open">The lanes that are not settled.</param>
/// <param name="IsCurrent">False if the group has missed a poll, so that its next report must be complete.</param>
internal sealed record GroupReport(
    ImmutableDictionary<uint, ShippingState[]> Tables, ShippingState[] Open, bool IsCurrent)
{
    public static GroupReport None { get; } = new([], [], IsCurrent: false);

    public IEnumerable<ShippingState> All => Tables.Values.SelectMany(static states => states);

    public ShippingState[] this[uint table] => Tables.GetValueOrDefault(table) ?? [];

    public GroupReport Outdated() => this with { IsCurrent = false };

    /// <summary>Returns the request for the next report. It names the open tables, to learn that they have settled.
    /// </summary>
    /// <param name="busy">Null if all tables are wanted.</param>
    public ShippingStatusRequest Narrow(ShippingStatusRequest complete, TableEntry[]? busy)
        => busy is null || !IsCurrent ? complete : new()
        {
            IsPartial = true,
            Tables = { busy.Select(static table => table.Schema.Id).Union(Open.Select(static state => state.Table)) },
        };

    public GroupReport With(ShippingStatusRequest request, ShippingStatusResponse response) => new(
        (response.IsPartial ? Tables.RemoveRange(request.Tables) : []).SetItems(response.States
            .GroupBy(static state => state.Table).Select(static one => KeyValuePair.Create(one.Key, one.ToArray()))),
        [.. response.States.Where(static state => !state.IsSettled)],
        IsCurrent: true);
}
