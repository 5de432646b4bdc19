using System.Runtime.CompilerServices;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Router.Identity;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace DynaCluster.Router.Http;

/// <summary>Requests that do not come through Kestrel. Only reading and sending differ from the others.</summary>
public sealed partial class DynamoEndpoint
{
    /// <summary>False for the requests of web pages, other services and other regions, and for compressed ones.
    /// </summary>
    public bool Takes(PlainRequest request)
        => MediaType(request[HeaderNames.ContentType]) is not null && request.Find(HeaderNames.Origin) is null
            && request.Find(HeaderNames.ContentEncoding) is null && Forwarder?.FindTarget(request) is null;

    /// <param name="request">One that the endpoint <see cref="Takes"/>.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask HandleAsync(PlainRequest request)
    {
        request.AssignedId = _requestIds.Next();
        Exchange exchange = _exchanges.Get();
        bool reusable = false;
        try
        {
            SignatureClaim? claim = Inspect(request);
            long length = request.ContentLength;
            ApiError? error = length > Limits.KeptBufferBytesMax ? CheckBeforeLargeBody(request, claim, length) : null;
            if (error is null && await exchange.Body.TryReserveAsync((int)length))
            {
                await exchange.AwaitClientAsync(request.ReadBodyAsync(exchange.Body.Extend((int)length)));
                error = await ExecuteAsync(request, exchange, claim);
                PlainResponse response = Finish(request, exchange, error, MediaType(request[HeaderNames.ContentType]));
                await exchange.AwaitClientAsync(request.SendAsync(response));
            }
            else
            {
                await RejectUnreadAsync(request, exchange, error ?? ApiErrors.LargeBodies);
            }

            reusable = true;
        }
        catch (Exception failure)
        {
            if (StatusOf(failure) is { } status)
            {
                await request.SendAsync(new PlainResponse(status, ContentType: null, Body: default));
            }
            else
            {
                request.Abort();
            }
        }
        finally
        {
            Release(exchange, reusable);
        }
    }

    private async ValueTask RejectUnreadAsync(PlainRequest request, Exchange exchange, ApiError error)
    {
        NoteUnread(error);
        await request.SendAsync(error.Status == StatusCodes.Status413PayloadTooLarge
            ? new PlainResponse(error.Status, ContentType: null, Body: default)
            : Finish(request, exchange, error, AmzJsonType));
        await exchange.AwaitClientAsync(request.SkipBodyAsync());
    }
}
