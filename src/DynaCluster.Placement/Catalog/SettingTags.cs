using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>The tags that are settings of their table. DynamoDB ignores them.</summary>
public static class SettingTags
{
    public static bool Includes(string key)
        => CapacityTags.Includes(key) || key is StreamRetention.Tag or ConsistentIndexes.Tag;

    public static ApiError? Check(string key, string value) => key switch
    {
        StreamRetention.Tag when StreamRetention.ParseHours(value) is null => ApiErrors.SettingTagInvalid(
            key, value, $"a whole number from {StreamRetention.DefaultHours} to {StreamRetention.HoursMax}"),
        ConsistentIndexes.Tag when value is not (ConsistentIndexes.On or ConsistentIndexes.Off)
            => ApiErrors.SettingTagInvalid(key, value, $"{ConsistentIndexes.On} or {ConsistentIndexes.Off}"),
        _ => CapacityTags.Check(key, value),
    };
}
