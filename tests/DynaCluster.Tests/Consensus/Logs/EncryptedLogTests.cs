using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Log;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Consensus.Logs;

public sealed class EncryptedLogTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly MasterKeys _master = new([GcmCipher.NewKey()]);

    [Fact]
    public async Task HazardR45_Renewing_leaves_no_plaintext_and_no_old_key_and_keeps_every_entry()
    {
        NodeKeys keys = new(_folder.Path, _master);
        using (SegmentLogStore store = Open(keys))
        {
            await AppendAsync(store, 1, 100);
            Assert.True(HasPlaintext());
            foreach (uint generation in (uint[])[1, 2])
            {
                keys.AdvanceTo(generation);
                for (int step = 0; step < 20; step++)
                {
                    store.Renew();
                }

                Assert.All(store.Files, file => Assert.Equal(generation, file.Generation));
            }
        }

        keys = new(_folder.Path, _master);
        using SegmentLogStore reopened = Open(keys);
        List<LogEntry> entries = [];
        reopened.Read(1, 1, 100, int.MaxValue, entries);
        Assert.Equal(100, entries.Count(static entry => entry.Payload.Span.StartsWith("secret"u8)));
        Assert.False(HasPlaintext());
        Assert.Null(keys.FindLogKey(1));
    }

    [Fact]
    public async Task HazardR19_A_log_whose_keys_are_lost_does_not_open()
    {
        NodeKeys keys = new(_folder.Path, _master);
        keys.AdvanceTo(1);
        using (SegmentLogStore store = Open(keys))
        {
            await AppendAsync(store, 1, 1);
        }

        File.Delete(_folder[NodeKeys.FileName]);
        Assert.Contains(
            "dynacluster.keys in the data directory is missing",
            Assert.Throws<LogStoreException>(() => Open(new NodeKeys(_folder.Path, _master))).Message);
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(5, true)]
    public async Task HazardR43_A_copy_is_used_only_if_the_log_has_every_entry_after_it(long applied, bool isUsed)
    {
        using SegmentLogStore store = Open(NodeKeys.None);
        await AppendAsync(store, 6, 3);
        LogBatch start = new();
        start.SetMetadata(1, LogMetadataKey.Start, new LogStart(new(5, 1), new(7)).Encode());
        await store.CommitAsync(start);
        NodeLog node = new(store, static (_, cause) => throw cause);
        ValueTask<bool> switching = GroupLog.TrySwitchFolderAsync(node, 1, applied, "1.1");
        await node.CommitOnceAsync();
        Assert.Equal(isUsed, await switching);
        Assert.Equal(isUsed ? "1.1" : "", GroupLog.StateFolder(store, 1));
        Assert.Equal((6, 8), (store.Recover(1).First, store.Recover(1).Last));
    }

    public void Dispose() => _folder.Dispose();

    private static async Task AppendAsync(SegmentLogStore store, int first, int count)
    {
        foreach (int index in Enumerable.Range(first, count))
        {
            LogBatch batch = new();
            byte[] payload = [.. "secret"u8, .. new byte[1000]];
            batch.Append(1, index, LogRecord.Create(1, new LogEntry(index, 1, LogEntryKind.Application, payload)));
            await store.CommitAsync(batch);
        }
    }

    private SegmentLogStore Open(NodeKeys keys) => SegmentLogStore.Open(_folder["log"], sync: false, 32 * 1024, keys);

    private bool HasPlaintext() => Directory.EnumerateFiles(_folder["log"], "*.log")
        .Any(static file => File.ReadAllBytes(file).AsSpan().IndexOf("secret"u8) >= 0);
}
