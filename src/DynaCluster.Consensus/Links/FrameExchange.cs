namespace DynaCluster.Consensus.Links;

/// <summary>
/// Runs the send and receive loops of one connection until either loop ends or the outgoing queue is closed, then
/// aborts the connection.
/// </summary>
internal static class FrameExchange
{
    /// <param name="receive">Called for each batch in order of arrival. It may retain the batch.</param>
    /// <returns>A task that completes when both loops have ended. It throws the fault that ended the exchange; closing
    /// the queue is not a fault.</returns>
    public static async Task RunAsync(
        PeerConnection connection, OutgoingFrames outgoing, Action<FrameBatch> receive, CancellationToken token)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(token);
        await using CancellationTokenRegistration stopping = token.Register(outgoing.Close);
        outgoing.SendOn(connection.Loop);
        Task sending = SendAsync(connection, outgoing, ending.Token);
        Task receiving = ReceiveAsync(connection, receive, ending.Token);
        Task first = await Task.WhenAny(sending, receiving, outgoing.Closed);
        outgoing.Close();
        await ending.CancelAsync();
        connection.Abort();
        try
        {
            await Task.WhenAll(sending, receiving); // the abort ends the other loop, so its fault is ignored
        }
        catch (Exception)
        {
            await first;
        }
    }

    private static async Task SendAsync(PeerConnection connection, OutgoingFrames outgoing, CancellationToken token)
    {
        while (await outgoing.TakeAsync() is { } batch)
        {
            try
            {
                await connection.Writer.WriteAsync(batch, token);
            }
            finally
            {
                batch.Release();
            }
        }
    }

    private static async Task ReceiveAsync(
        PeerConnection connection, Action<FrameBatch> receive, CancellationToken token)
    {
        while (await connection.Reader.MoveNext(token))
        {
            FrameBatch batch = connection.Reader.Current;
            try
            {
                receive(batch);
            }
            finally
            {
                batch.Release();
            }
        }
    }
}
