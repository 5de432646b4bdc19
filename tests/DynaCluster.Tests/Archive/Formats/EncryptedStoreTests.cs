using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Archive.Formats;

public sealed class EncryptedStoreTests : IDisposable
{
    private const string File1 = "cluster/timeline/backups/b/1";

    private readonly TemporaryFolder _folder = new();
    private readonly byte[] _key = GcmCipher.NewKey();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory(Explicit = true)]
    [Trait("Suite", "properties")]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(65_536)]
    [InlineData(65_537)]
    [InlineData(200_000)]
    public async Task Every_range_reads_as_from_a_plain_file(int length)
    {
        byte[] content = new byte[length];
        new Random(length).NextBytes(content);
        await Open(_key).PutAsync(File1, content, Token);
        int[] marks = [0, 1, 65_535, 65_536, 65_537, 131_072, length, 300_000];
        EncryptedStore store = Open(_key);
        foreach ((int offset, int count) in marks.SelectMany(_ => marks, static (one, other) => (one, other)))
        {
            byte[]? read = await store.GetAsync(File1, offset, count, Token);
            Assert.True(content.Skip(offset).Take(count).SequenceEqual(read!), $"{count} bytes from {offset}");
        }

        Assert.Equal(content, await store.GetAsync(File1, Token));
        Assert.Null(await store.GetAsync(File1 + "0", Token));
    }

    [Fact]
    public async Task HazardR51_A_file_that_was_cut_changed_reordered_or_renamed_is_damaged()
    {
        const int header = EncryptedFile.HeaderBytes, block = 65_552;
        EncryptedStore store = Open(_key);
        await store.PutAsync(File1, new byte[3 * 65_536], Token);
        byte[] stored = File.ReadAllBytes(PathOf(File1));
        byte[] shortened = stored[..(header + block)];
        BitConverter.GetBytes(65_536L).CopyTo(shortened, 16);
        byte[][] damaged =
        [
            stored[..^block], stored[..20], shortened, [.. stored[..^1], (byte)(stored[^1] ^ 1)],
            [.. stored[..header], .. stored[^block..], .. stored[header..^block]],
        ];
        foreach ((string name, byte[] bytes) in damaged.Select(static one => (File1, one))
            .Append((File1 + "0", stored)))
        {
            File.WriteAllBytes(PathOf(name), bytes);
            Assert.Contains("is damaged", await FailureAsync(store, name));
        }
    }

    [Fact]
    public async Task HazardR51_A_plain_file_is_read_only_if_that_is_allowed()
    {
        await Plain.PutAsync(File1, new byte[] { 1, 2, 3 }, Token);
        Assert.Contains("--allow-plain-archive", await FailureAsync(Open(_key), File1));
        EncryptedStore trusting = new(Plain, KeysOf(_key)) { AcceptsPlain = _ => true };
        Assert.Equal([2, 3], await trusting.GetAsync(File1, 1, 5, Token));
        Assert.Contains("--allow-plain-archive", await FailureAsync(trusting.WithoutPlainFiles(), File1));
    }

    [Fact]
    public async Task HazardR52_After_a_rewrap_the_new_master_key_alone_reads_old_files()
    {
        byte[] next = GcmCipher.NewKey();
        await Open(_key).PutAsync(File1, new byte[] { 7 }, Token);
        Assert.Contains(MasterKeys.Format(MasterKeys.IdOf(_key)), await FailureAsync(Open(next), File1));
        Assert.Equal([MasterKeys.IdOf(_key)], await Open(next).Keys.RewrapAsync("cluster", Token));
        Assert.Empty(await Open(next, _key).Keys.RewrapAsync("cluster", Token));
        Assert.Equal([7], await Open(next).GetAsync(File1, Token));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task HazardR52_A_backup_needs_its_master_key_until_it_is_rewrapped(bool hasKeyFiles)
    {
        const string Manifest = "cluster/timeline/backups/b/backup.json";
        byte[] next = GcmCipher.NewKey();
        foreach (string file in (string[])[File1, Manifest])
        {
            await Open(_key).PutAsync(file, new byte[] { 7 }, Token);
            Array.ForEach(hasKeyFiles ? [] : Directory.GetFiles(PathOf("cluster/keys")), File.Delete);
        }

        ArchiveKeys keys = Open(next, _key).Keys;
        Assert.Equal([MasterKeys.IdOf(_key)], await keys.FindNeededAsync("cluster", Token));
        Assert.Contains(MasterKeys.Format(MasterKeys.IdOf(_key)), await FailureAsync(Open(next), File1));
        Assert.Empty(await keys.RewrapAsync("cluster", Token));
        Assert.Empty(await keys.FindNeededAsync("cluster", Token));
        Assert.Equal([7], await Open(next).GetAsync(File1, Token));
        Assert.Equal([7], await Open(next).GetAsync(Manifest, Token));
    }

    [Fact]
    public async Task A_file_that_was_copied_out_needs_only_the_master_key_of_its_time()
    {
        await Open(_key).PutAsync(File1, new byte[] { 7 }, Token);
        File.Move(PathOf(File1), PathOf("1"));
        Directory.Delete(PathOf("cluster"), recursive: true);
        Assert.Equal([7], await Open(_key).GetAsync("1", Token));
        Assert.Contains("no master key was given", await FailureAsync(Open(), "1"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_temporary_sort_file_has_plaintext_only_without_encryption(bool isEncrypted)
    {
        byte[] value = GcmCipher.NewKey();
        using MemoryStream scratch = new();
        using ChangeSorter sorter = new(
            new SortSpace(() => scratch, FreeSpace.Unlimited) { RunBytes = 1, IsEncrypted = isEncrypted },
            static (_, later) => later);
        sorter.Add(new ArchiveRecord { Key = new byte[] { 2 }, New = value });
        sorter.Add(new ArchiveRecord { Key = new byte[] { 1 }, New = value });
        Assert.Equal(!isEncrypted, scratch.ToArray().AsSpan().IndexOf(value) >= 0);
        Assert.Equal([1, 2], sorter.Read().Select(static record => record.Key.Span[0]));
    }

    public void Dispose() => _folder.Dispose();

    private static async Task<string> FailureAsync(EncryptedStore store, string file)
        => (await Assert.ThrowsAsync<ArchiveDamagedException>(() => store.GetAsync(file, Token))).Message;

    private NodeKeys KeysOf(params byte[][] master) => new(
        Directory.CreateDirectory(_folder[Path.GetRandomFileName()]).FullName, new MasterKeys(master))
    {
        Required = static () => 1,
    };

    private FolderStore Plain => new(_folder["archive"], FreeSpace.Unlimited);

    private EncryptedStore Open(params byte[][] master) => new(Plain, KeysOf(master));

    private string PathOf(string key) => Path.Combine(_folder["archive"], key);
}
