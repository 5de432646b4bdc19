using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Router.Json;

namespace DynaCluster.Router.Requests;

/// <summary>
/// An operation on items. Every request for items, from HTTP, gRPC or a PartiQL statement, passes through the same
/// stages here: parse and validate, authorize, admit, execute and charge.
/// </summary>
/// <typeparam name="TInput">The parsed request.</typeparam>
/// <typeparam name="TCall">The validated request.</typeparam>
/// <typeparam name="TDone">The result.</typeparam>
internal abstract class ItemOperation<TInput, TCall, TDone>(string name, ItemContext context) : DynamoOperation(name)
    where TInput : new()
{
    private readonly EarlyThrottle? _early = EarlyThrottle.Of(name, context);

    protected ItemContext Context { get; } = context;

    protected abstract ApiCodec<RequestBody, TInput, ResponseWriter, TDone> Json { get; }

    public sealed override ValueTask<ApiError?> ExecuteAsync(
        RequestBody body, ResponseWriter response, RequestAccess access, CancellationToken token)
        => _early?.Find(body, access) is { } throttled
            ? new(throttled)
            : ExecuteAsync(Json, body, response, access, token);

    public ValueTask<ApiError?> ExecuteAsync<TRequest, TTarget>(
        ApiCodec<TRequest, TInput, TTarget, TDone> codec, TRequest request, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        Outcome<TCall> call = Prepare(request, codec.Read, access);
        ApiError? error = call.Error ?? Authorize(call.Value, access) ?? CheckMemory(call.Value, access)
            ?? Admit(call.Value, access);
        return error is null ? ActAsync(call.Value, codec.Write, target, access, token) : new(error);
    }

    /// <summary>Validates a request. It gets its tables from <see cref="ItemContext.FindTable"/>, which authorizes the
    /// action on each of them.</summary>
    protected abstract Outcome<TCall> Check(ref TInput input, ItemWriter scratch, RequestAccess access);

    /// <summary>The keys and attributes that the request uses, for each table or each action of a transaction.
    /// </summary>
    protected abstract IEnumerable<ItemUse> UsesOf(TCall call, RequestAccess access);

    /// <summary>Whether the request changes an item and returns it, so that its response cannot be dropped.</summary>
    protected virtual bool MustReturnItem(in TCall call) => false;

    /// <summary>Counts the request, and checks the capacity of its tables. A batch or a transaction records which of
    /// its parts are throttled.</summary>
    /// <returns>Null unless the whole request is throttled.</returns>
    protected abstract ApiError? Admit(TCall call, RequestAccess access);

    /// <summary>Executes the request, charges the consumed capacity, and writes the response.</summary>
    protected abstract ValueTask<ApiError?> ActAsync<TTarget>(
        TCall call, AnswerWriter<TTarget, TDone> write, TTarget target, RequestAccess access, CancellationToken token);

    private Outcome<TCall> Prepare<TRequest>(TRequest request, InputReader<TRequest, TInput> read, RequestAccess access)
    {
        ItemWriter scratch = Context.Scratch.Get();
        try
        {
            TInput input = new();
            read(request, scratch, ref input);
            return Check(ref input, scratch, access);
        }
        finally
        {
            Context.Scratch.Return(scratch);
        }
    }

    private ApiError? Authorize(in TCall call, RequestAccess access)
    {
        foreach (ItemUse use in access.HasItemConditions ? UsesOf(call, access) : [])
        {
            if (access.Authorize(use) is { } denial)
            {
                return denial;
            }
        }

        return null;
    }

    private ApiError? CheckMemory(in TCall call, RequestAccess access)
        => MustReturnItem(call) && access.Memory is { Budget.IsUsedUp: true } ? ApiErrors.LargeBodies : null;
}
