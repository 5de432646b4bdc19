using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf.Collections;

namespace DynaCluster.Placement.Rules;

public static partial class TableRules
{
    /// <summary>The table keeps its status. Groups learn only the tags for streams and indexes.</summary>
    public static Outcome<TableDefinition> TagTable(CatalogEdit edit, TagTableChange change, DateTimeOffset now)
    {
        if (edit.FindTable(change.Table) is not { Status: not TableStatus.Deleting } table)
        {
            return ApiErrors.TableNotFound(change.Table);
        }

        if ((ConsistentIndexRules.CheckTags(table, change.Tags) ?? ChangeTags(table.Tags, change)) is { } error)
        {
            return error;
        }

        UpdateStreamSettings(edit, table, now);
        ConsistentIndexRules.FollowTag(table);
        edit.Store(table);
        return table;
    }

    public static ApiError? TagStream(CatalogEdit edit, TagTableChange change)
    {
        if (edit.FindStream(change.StreamTable, change.StreamLabel) is not { } stream)
        {
            return ApiErrors.StreamMissing;
        }

        ApiError? error = ChangeTags(stream.Tags, change);
        if (error is null)
        {
            edit.Store(stream);
        }

        return error;
    }

    private static ApiError? ChangeTags(RepeatedField<TableTag> stored, TagTableChange change)
    {
        SortedDictionary<string, TableTag> tags = new(StringComparer.Ordinal);
        foreach (TableTag tag in stored.Concat(change.Tags))
        {
            tags[tag.Key] = tag;
        }

        foreach (string key in change.Removed)
        {
            tags.Remove(key);
        }

        // A table that was created with more tags can still change and remove them.
        if (tags.Count > Math.Max(Limits.TableTagsMax, stored.Count))
        {
            return ApiErrors.TooManyTags();
        }

        stored.Clear();
        stored.Add(tags.Values);
        return null;
    }
}
