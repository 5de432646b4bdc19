using System.Buffers;
using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Tests.Router.Http;

/// <summary>An operation that answers when it is told to, with a string of so many bytes.</summary>
/// <param name="isRead">An answer for which there is no memory is refused.</param>
internal sealed class BlockingOperation(string name = "Hold", bool isRead = false) : DynamoOperation(name)
{
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _answerBytes;

    public override bool IsRead => isRead;

    public void End(int answerBytes)
    {
        _answerBytes = answerBytes;
        _end.TrySetResult();
    }

    public override async ValueTask<ApiError?> ExecuteAsync(
        RequestBody body, ResponseWriter response, RequestAccess access, CancellationToken token)
    {
        const int pieceBytes = 1_000;
        byte[] piece = Encoding.ASCII.GetBytes(new string('b', pieceBytes));
        await _end.Task;
        response.Write("\""u8);
        for (int left = _answerBytes; left > 0; left -= pieceBytes)
        {
            response.Write(piece.AsSpan(0, Math.Min(left, pieceBytes)));
        }

        response.Write("\""u8);
        return null;
    }
}
