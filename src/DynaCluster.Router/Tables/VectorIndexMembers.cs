using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tables;

/// <summary>Validates the vector indexes of requests, and converts them to and from their definitions.</summary>
internal static class VectorIndexMembers
{
    /// <summary>The INLINE_FILTER attributes of one index.</summary>
    private const int VectorFiltersMax = 18;

    private const string Hash = "HASH";
    private const string InlineFilter = "INLINE_FILTER";

    /// <summary>In the order of <see cref="DistanceFunction"/>.</summary>
    private static readonly string[] s_distances = ["", "COSINE", "EUCLIDEAN", "DOT_PRODUCT"];

    public static void Constrain(IReadOnlyList<VectorIndex> indexes, string member, ref Constraints constraints)
    {
        for (int i = 0; i < indexes.Count; i++)
        {
            Constrain(indexes[i], $"{member}.{i + 1}.member.", ref constraints);
        }
    }

    public static void Constrain(IReadOnlyList<VectorIndexUpdate> updates, ref Constraints constraints)
    {
        for (int i = 0; i < updates.Count; i++)
        {
            string path = $"vectorIndexUpdates.{i + 1}.member.";
            if (updates[i].Create is { } create)
            {
                Constrain(create, path + "create.", ref constraints);
            }

            if (updates[i].Delete is { } delete)
            {
                TableNames.CheckIndex(
                    delete.HasIndexName ? delete.IndexName : null, path + "delete.indexName", ref constraints);
            }
        }
    }

    /// <summary>Checks one index whose members satisfy their constraints.</summary>
    /// <param name="defined">The AttributeDefinitions of the same request.</param>
    public static ApiError? Check(VectorIndex index, List<AttributeDefinitionMember> defined)
    {
        int hashes = index.SearchSchema.Count(IsHash), filters = index.SearchSchema.Count - hashes;
        string attribute = index.VectorAttribute.AttributeName;
        return index.Dimensions > Limits.VectorDimensionsMax ? ApiErrors.TooManyDimensions
            : hashes > 1 ? ApiErrors.SearchSchemaTooLarge(hashes, Hash, 1)
            : filters > VectorFiltersMax
                ? ApiErrors.SearchSchemaTooLarge(filters, InlineFilter, VectorFiltersMax)
            : index.SearchSchema.CountBy(static one => one.AttributeName).FirstOrDefault(static one => one.Value > 1)
                .Key is { } repeated ? ApiErrors.SearchSchemaRepeats(repeated)
            : !index.SearchSchema.All(element => defined.Exists(one => one.Name == element.AttributeName))
                ? ApiErrors.SearchSchemaNotDefined
            : defined.Exists(one => one.Name == attribute) ? ApiErrors.VectorAttributeDefined(attribute)
            : TableDraft.CheckProjection(TableMembers.Of(index.Projection)!); // required by the constraints
    }

    /// <summary>Without its id and status. Without a HASH attribute, it has no partition key yet.</summary>
    public static GlobalIndexDefinition ToDefinition(VectorIndex index, List<AttributeDefinitionMember> defined)
    {
        GlobalIndexDefinition definition = new()
        {
            Name = index.IndexName,
            Projection = TableDraft.ToProjectionType(TableMembers.Of(index.Projection)!), // required by the constraints
            NonKeyAttributes = { index.Projection.NonKeyAttributes },
            Vector = new VectorDefinition
            {
                Attribute = index.VectorAttribute.AttributeName,
                Dimensions = (uint)index.Dimensions,
                Distance = (DistanceFunction)Array.IndexOf(s_distances, index.DistanceFunction),
            },
        };
        foreach ((int position, SearchSchemaElement element) in index.SearchSchema.Index())
        {
            string type = defined.Find(one => one.Name == element.AttributeName)!.Type!; // it was checked
            (IsHash(element) ? definition.PartitionKey : definition.Vector.Filters)
                .Add(new KeyAttribute { Name = element.AttributeName, Type = TableDraft.ToKeyType(type) });
            if (IsHash(element))
            {
                definition.Vector.HashPosition = (uint)position;
            }
        }

        return definition;
    }

    /// <summary>The index as a request would define it.</summary>
    public static VectorIndex Of(GlobalIndexDefinition index)
    {
        VectorDefinition vector = index.Vector;
        VectorIndex member = new()
        {
            IndexName = index.Name,
            VectorAttribute = new VectorAttributeDefinition { AttributeName = vector.Attribute },
            SearchSchema = { vector.Filters.Select(static filter => ElementOf(filter, InlineFilter)) },
            Projection = new Projection
            {
                ProjectionType = TableWords.Of(index.Projection),
                NonKeyAttributes = { index.NonKeyAttributes },
            },
            Dimensions = vector.Dimensions,
            DistanceFunction = s_distances[(int)vector.Distance],
        };
        if (vector.HasHashPosition)
        {
            member.SearchSchema.Insert((int)vector.HashPosition, ElementOf(index.PartitionKey[0], Hash));
        }

        return member;
    }

    private static SearchSchemaElement ElementOf(KeyAttribute attribute, string role)
        => new() { AttributeName = attribute.Name, SearchSchemaElementType = role };

    private static bool IsHash(SearchSchemaElement element) => element.SearchSchemaElementType == Hash;

    private static void Constrain(VectorIndex index, string path, ref Constraints constraints)
    {
        TableNames.CheckIndex(index.HasIndexName ? index.IndexName : null, path + "indexName", ref constraints);
        constraints.Required(index.VectorAttribute is not null, path + "vectorAttribute");
        if (index.VectorAttribute is { } attribute)
        {
            TableConstraints.CheckAttributeName(
                attribute.HasAttributeName ? attribute.AttributeName : null, path + "vectorAttribute.attributeName",
                ref constraints);
        }

        constraints.Length(index.SearchSchemaIsEmpty ? 0 : 1, 1, 1, "[]", path + "searchSchema");
        foreach ((int i, SearchSchemaElement element) in index.SearchSchema.Index())
        {
            string own = $"{path}searchSchema.{i + 1}.member.";
            string name = element.AttributeName; // an empty one gets the error of an undefined attribute
            constraints.Required(element.HasAttributeName, own + "attributeName");
            constraints.Length(name.Length, 0, Limits.KeyNameBytesMax, name, own + "attributeName");
            constraints.Required(element.HasSearchSchemaElementType, own + "searchSchemaElementType");
            constraints.OneOf(
                element.HasSearchSchemaElementType ? element.SearchSchemaElementType : null,
                own + "searchSchemaElementType", Hash, InlineFilter);
        }

        TableConstraints.CheckProjection(TableMembers.Of(index.Projection), path + "projection", ref constraints);
        constraints.Required(index.HasDimensions, path + "dimensions");
        constraints.Range(index.HasDimensions ? index.Dimensions : null, 1, long.MaxValue, path + "dimensions");
        constraints.Required(index.HasDistanceFunction, path + "distanceFunction");
        constraints.OneOf(
            index.HasDistanceFunction ? index.DistanceFunction : null, path + "distanceFunction",
            "COSINE", "DOT_PRODUCT", "EUCLIDEAN");
    }
}
