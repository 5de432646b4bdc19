using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using DynaCluster.Client.Objects;
using DynaCluster.Protocol.Api;
using Google.Protobuf;

namespace DynaCluster.Tests.Client.Objects;

public sealed partial class ItemSerializerTests
{
    [Fact]
    public void Members_become_the_attributes_that_fit_them_and_come_back()
    {
        Album album = new("Nina", 1965)
        {
            Cover = [1, 255],
            Labels = ["Philips", "Verve"],
            Charts = [3, 20],
            Scans = new HashSet<byte[]> { new byte[] { 1 }, new byte[] { 2, 3 } },
            Songs = ["Feeling Good", "Sinnerman"],
            Lengths = new() { ["Sinnerman"] = 10.3m },
            Studio = new Studio("New York", Floor: null),
            IsLive = false,
            Kind = AlbumKind.Studio,
        };

        AttributeMap item = ItemSerializer.Serialize(album, Context.Default.Album);

        AttributeMap expected = new()
        {
            ["artist"] = "Nina",
            ["year"] = 1965,
            ["Cover"] = new byte[] { 1, 255 },
            ["Labels"] = new AttributeValue { Ss = new StringSet { Values = { "Philips", "Verve" } } },
            ["Charts"] = new AttributeValue { Ns = new NumberSet { Values = { "3", "20" } } },
            ["Scans"] = new AttributeValue
            {
                Bs = new BinarySet { Values = { ByteString.CopyFrom(1), ByteString.CopyFrom(2, 3) } },
            },
            ["Songs"] = AttributeValue.List("Feeling Good", "Sinnerman"),
            ["Lengths"] = new AttributeMap { ["Sinnerman"] = 10.3m },
            ["Studio"] = new AttributeMap { ["City"] = "New York" },
            ["IsLive"] = false,
            ["Kind"] = "Studio",
        };
        Assert.Equal(expected, item);
        Album back = ItemSerializer.Deserialize(item, Context.Default.Album);
        Assert.Equal(item, ItemSerializer.Serialize(back, Context.Default.Album));
    }

    [Fact]
    public void Numbers_keep_all_their_digits()
    {
        string most = "-" + new string('9', 38);
        Precise precise = new(7922816251426433759354395033.5m, Int128.Parse(most, CultureInfo.InvariantCulture));
        AttributeMap item = ItemSerializer.Serialize(precise, Context.Default.Precise);
        Assert.Equal(("7922816251426433759354395033.5", most), (item["Price"].N, item["Atoms"].N));
        Assert.Equal(precise, ItemSerializer.Deserialize(item, Context.Default.Precise));
    }

    [Fact]
    public void An_empty_set_and_what_is_null_are_left_out()
    {
        AttributeMap item = ItemSerializer.Serialize(new Album("Nina", 1965) { Labels = [] }, Context.Default.Album);
        Assert.Equal(["IsLive", "Kind", "artist", "year"], item.Values.Keys.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_derived_type_is_found_again()
    {
        AttributeMap item = ItemSerializer.Serialize(new Circle(2) { Name = "c" }, Context.Default.Shape);
        item = AttributeMap.Parser.ParseFrom(item.ToByteArray()); // its attributes are in no order any more
        Assert.Equal(new Circle(2) { Name = "c" }, ItemSerializer.Deserialize(item, Context.Default.Shape));
    }

    [Fact]
    public void What_is_no_object_is_refused()
        => Assert.Throws<ArgumentException>(() => ItemSerializer.Serialize(5, Context.Default.Int32));

    [Fact]
    public void An_item_that_does_not_fit_is_refused()
        => Assert.Throws<JsonException>(
            () => ItemSerializer.Deserialize(new AttributeMap { ["year"] = "soon" }, Context.Default.Album));

    internal enum AlbumKind
    {
        Studio,
        Live,
    }

    internal sealed record Album(
        [property: JsonPropertyName("artist")] string Artist, [property: JsonPropertyName("year")] int Year)
    {
        public byte[]? Cover { get; init; }

        public HashSet<string>? Labels { get; init; }

        public ImmutableSortedSet<int>? Charts { get; init; }

        public IReadOnlyList<string>? Songs { get; init; }

        public ISet<byte[]>? Scans { get; init; }

        public Dictionary<string, decimal>? Lengths { get; init; }

        public Studio? Studio { get; init; }

        public bool IsLive { get; init; }

        [JsonConverter(typeof(JsonStringEnumConverter<AlbumKind>))]
        public AlbumKind Kind { get; init; }
    }

    internal sealed record Studio(string City, int? Floor);

    internal sealed record Precise(decimal Price, Int128 Atoms);

    [JsonDerivedType(typeof(Circle), "circle")]
    internal abstract record Shape
    {
        public string Name { get; init; } = "";
    }

    internal sealed record Circle(int Radius) : Shape;

    [JsonSerializable(typeof(Album))]
    [JsonSerializable(typeof(Precise))]
    [JsonSerializable(typeof(Shape))]
    [JsonSerializable(typeof(int))]
    internal sealed partial class Context : JsonSerializerContext;
}
