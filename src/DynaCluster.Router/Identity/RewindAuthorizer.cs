using System.IO.Hashing;
using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Identity;

/// <summary>Applies the Denies of PutItem, UpdateItem and DeleteItem to each item of a rewind, with the current
/// policies of the principal that started it. Thread-safe.</summary>
public sealed class RewindAuthorizer(AccessState state)
{
    private static readonly Permit s_permit = Rights.All.Values.First(static one => one.Operation == "BeginRewind");

    private static readonly PolicyAction[] s_actions =
        [ItemActions.PutItem, ItemActions.UpdateItem, ItemActions.DeleteItem];

    /// <param name="job">A rewind that has a caller.</param>
    /// <returns>Null if no Deny can apply to an item; an error if the principal or the table is gone.</returns>
    public Outcome<RewindDenial?> FindDenial(Job job)
    {
        CatalogSnapshot catalog = state.Catalog.Current;
        Outcome<RequestAccess> found = RequestAccess.OfJob(s_permit, job.Rewind.Caller, state);
        if (found.Error is not null || catalog.Find(job.Table.Id) is not { Schema: var schema, Definition: var table })
        {
            return found.Error ?? ApiErrors.ResourceMissing();
        }

        RequestAccess access = found.Value;
        Caller starter = access.Caller!; // a job with a caller has one
        bool IsDenied(PolicyAction action, ItemUse? use)
            => access.Authorize([Demand.Implied(action.Name, schema.Name) with { Details = use }]) is not null;

        PolicyAction[] limited = Array.FindAll(s_actions, action => IsDenied(action, null)
            || starter.Directory.EvaluatorOf(starter.Principal, action, table, null).DeniesSomeItems);
        ItemDenial denial = (current, restored)
            => Array.Exists(limited, action => IsDenied(action, UseOf(action, schema, current, restored)));
        return limited.Length == 0 ? null : new RewindDenial(denial, DigestOf(starter, table.Id));
    }

    private static ulong DigestOf(Caller caller, uint table)
    {
        IEnumerable<string?> texts = caller.Principal.Policies
            .Append(caller.Directory.PolicyOf(AccessKind.TablePolicy, table))
            .Select(static policy => policy?.Document.StoredText);
        return XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(string.Join('\0', texts.Append(caller.Principal.Arn))));
    }

    /// <summary>The attributes are those that a request would name: the key for a delete, the whole item for a put,
    /// and the differences for an update.</summary>
    private static ItemUse UseOf(
        PolicyAction action, TableSchema table, ReadOnlyMemory<byte> current, ReadOnlyMemory<byte> restored)
    {
        ReadOnlyMemory<byte> item = restored.IsEmpty ? current : restored;
        void Collect(List<string> names)
        {
            names.AddRange(new[] { table.PartitionKey.Name, table.SortKey?.Name }.OfType<string>());
            if (action == ItemActions.PutItem)
            {
                AddDifferent(item, default, names);
            }
            else if (action == ItemActions.UpdateItem)
            {
                AddDifferent(current, restored, names);
                AddDifferent(restored, current, names);
            }
        }

        return new ItemUse(action, table, Collect)
        {
            LeadingKeys = [ItemUse.LeadingKeyOf(table, ItemExtracts.StorageKey(table, new MapView(item.Span)))],
            Returned = ReturnedImage.None,
        };
    }

    /// <summary>Adds the names of an item's attributes that the other item lacks, or has with another value.</summary>
    private static void AddDifferent(ReadOnlyMemory<byte> item, ReadOnlyMemory<byte> other, List<string> names)
    {
        foreach (MapEntry attribute in new MapView(item.Span))
        {
            if (!new MapView(other.Span).TryGet(attribute.Name, out AttributeView value)
                || !value.Encoded.SequenceEqual(attribute.Value.Encoded))
            {
                names.Add(Encoding.UTF8.GetString(attribute.Name));
            }
        }
    }
}
