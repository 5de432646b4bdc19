using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Node.Transactions;

/// <summary>
/// Reports whether this group has prepared parts of old transaction attempts or of a table, or lists all of them.
/// Responds only once the state that it read is applied, because a lock returns if its removal is not committed.
/// </summary>
internal sealed class LocksRead(LocksRequest request) : GroupWrite<LocksResponse>
{
    private const int ListedMax = 100;

    public override TableVersion Table => new(request.Table, request.SchemaVersion);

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
                Any = attempts.Any(one => IsSought(one.Record)),
            });
    }

    protected override LocksResponse Failure(RequestError error) => new() { Error = error };

    private bool IsSought(PreparedTransaction prepared) => request.Table != 0
        ? prepared.Items.Any(item => item.Table == request.Table)
        : prepared.Since < request.BegunBefore
            && prepared.DecidingHash >= request.LowHash && prepared.DecidingHash <= request.HighHash;

    private static PreparedTransaction WithoutImages(PreparedAttempt one) => new()
    {
        TryId = one.Record.TryId,
        Token = one.Record.Token,
        DecidingHash = one.Record.DecidingHash,
        PreparedAt = one.Record.PreparedAt,
        Items = { one.Record.Items.Select(static item => new PreparedItem { Table = item.Table, Key = item.Key }) },
    };
}
