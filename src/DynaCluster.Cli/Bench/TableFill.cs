using System.Runtime.InteropServices;
using System.Text.Json;
using DynaCluster.Cli.Moving;
using DynaCluster.Model.Flows;

namespace DynaCluster.Cli.Bench;

/// <summary>Writes all items of a <see cref="LoadTable"/> with BatchWriteItem, as fast as the server takes them.
/// </summary>
internal sealed class TableFill(LoadTable table)
{
    public const int ConnectionsDefault = 16;

    /// <summary>With the longest pause, about two minutes in which no item is written.</summary>
    private const int AttemptsMax = 120;

    private static readonly CallFailure s_unprocessed = new(200, "UnprocessedItems", "The server accepts no items");

    private readonly TableLayout _layout = table.Layout;
    private long _taken;
    private long _written;

    /// <param name="progress">Is called a few times a second with the number of items written.</param>
    /// <exception cref="CliException">A batch was rejected, or kept failing.</exception>
    public Task RunAsync(int connections, Action<long>? progress, CancellationToken token) => LoadThreads.RunAsync(
        (int)Math.Min(connections, 1 + (_layout.Items / _layout.BatchItems)), Work,
        () => progress?.Invoke(Volatile.Read(ref _written)), table.Target.Time, token);

    /// <summary>Replaces the request with one for the items that the server has left unprocessed.</summary>
    /// <returns>The number of those items.</returns>
    private int TakeUnprocessed(SignedConnection connection, ref int length)
    {
        if (connection.Response.IndexOf("PutRequest"u8) < 0)
        {
            return 0;
        }

        JsonElement left = JsonElement.Parse(connection.Response).At("UnprocessedItems");
        ReadOnlySpan<byte> start = """{"RequestItems":"""u8, items = JsonMarshal.GetRawUtf8Value(left);
        start.CopyTo(connection.Body);
        items.CopyTo(connection.Body[start.Length..]);
        length = start.Length + items.Length + 1;
        connection.Body[length - 1] = (byte)'}';
        return left.At(_layout.Name).GetArrayLength();
    }

    private void Work(int number, CancellationToken token)
    {
        Random random = table.CreateRandom();
        int batch = _layout.BatchItems;
        using SignedConnection connection = new(table.Keys, number, batch * _layout.RequestBytesMax, token);
        for (long first; (first = Interlocked.Add(ref _taken, batch) - batch) < _layout.Items;)
        {
            int count = (int)Math.Min(batch, _layout.Items - first);
            Write(connection, _layout.WriteBatch(first, count, random, connection.Body), count, random, token);
        }
    }

    /// <summary>Retrying after an unknown outcome is safe, because it puts the same items.</summary>
    private void Write(SignedConnection connection, int length, int count, Random random, CancellationToken token)
    {
        Backoff backoff = new(random, TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(2));
        for (int attempt = 1; ; attempt++)
        {
            CallFailure? failure = connection.Call("BatchWriteItem"u8, length);
            int left = failure is null ? TakeUnprocessed(connection, ref length) : count;
            Interlocked.Add(ref _written, count - left);
            if (left == 0)
            {
                return;
            }

            (attempt, count) = (left < count ? 0 : attempt, left);
            if (failure is { IsTransient: false } || attempt == AttemptsMax)
            {
                throw new CliException(
                    $"Cannot fill the table. {failure ?? s_unprocessed} Check the server's health, its free disk "
                    + "space and your permissions, or lower --items.");
            }

            token.WaitHandle.WaitOne(backoff.Next());
        }
    }
}
