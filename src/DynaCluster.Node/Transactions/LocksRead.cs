using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Node.Transactions;

/// <summary>
/// Reports whether this group may still query the outcome of old transaction attempts, or lists its prepared attempts.
/// Responds only once the state that it read is applied, because a lock returns if its removal is not committed.
/// </summary>
internal sealed class LocksRead(LocksRequest request) : GroupWrite<LocksResponse>
{
    private const int ListedMax = 100;

    public override TableVersion Table => default;

    public override int Bytes => sizeof(ulong);

    public override void Evaluate(Evaluation evaluation)
    {
        ICollection<PreparedAttempt> attempts = evaluation.Locks.Tries;
        Decide(request.List
            ? new LocksResponse
            {
                Any = attempts.Count > 0,
                Count = (uint)attempts.Count,
                Oldest =
                {
                    attempts.OrderBy(static one => one.Record.PreparedAt).Take(ListedMax).Select(WithoutImages),
                },
            }
            : new LocksResponse
            {
                Any = attempts.Any(one => one.Record.Since < request.BegunBefore
                    && one.Record.DecidingHash >= request.LowHash && one.Record.DecidingHash <= request.HighHash),
            });
    }

    protected override LocksResponse Failure(RequestError error) => new() { Error = error };

    private static PreparedTransaction WithoutImages(PreparedAttempt one) => new()
    {
        TryId = one.Record.TryId,
        Token = one.Record.Token,
        DecidingHash = one.Record.DecidingHash,
        PreparedAt = one.Record.PreparedAt,
        Items = { one.Record.Items.Select(static item => new PreparedItem { Table = item.Table, Key = item.Key }) },
    };
}
