using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Sync;
using DynaCluster.Routing.Items;
using DynaCluster.Routing.Transactions;
using Google.Protobuf;
using Call = DynaCluster.Protocol.GatewayRequest.CallOneofCase;

namespace DynaCluster.Replication.Owners;

/// <summary>
/// Serves the writes, strong reads and table changes that mirrors send to a stretch cluster. The cluster of a region
/// serves only the calls about tokens. Thread-safe.
/// </summary>
internal sealed class Gateway(ReplicatorParts parts)
{
    /// <summary>How long a gateway works on a call.</summary>
    private static readonly TimeSpan s_gatewayCallDuration = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_pollPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_changeWait = TimeSpan.FromMilliseconds(Limits.TableChangeWaitMilliseconds);

    private readonly FormerOwners _formerOwners = new(parts.Gateways, parts.Time);

    /// <summary>Created with the first call, so that other nodes draw no random number for it.</summary>
    private LocalItems Items => field ??= new(
        parts.GatewayClient, new TransactionClient(parts.GatewayClient, parts.NewRandom())
        {
            Patience = Limits.TransactionPatience,
        });

    public async Task<GatewayResponse> AnswerAsync(GatewayRequest request, CancellationToken token)
    {
        using CancellationTokenSource timeout = new(s_gatewayCallDuration, parts.Time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        GatewayResponse response;
        try
        {
            response = await RunAsync(request, linked.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            response = GatewayCalls.Failure(request.CallCase == Call.CatchUp ? ApiErrors.MirrorBehind
                : request.IsRead ? ApiErrors.NotApplied
                : ApiErrors.InternalFailure);
        }

        CatalogSnapshot catalog = parts.Catalog.Current;
        response.Zone = catalog.Nodes.GetValueOrDefault(parts.Node)?.Zone ?? "";
        response.LeaderZone = StrongStatus.LeaderZone(parts, catalog);
        return response;
    }

    private static GatewayResponse Respond<T>(Outcome<T> outcome, Func<T, GatewayResponse> success)
        => outcome.Error is { } error ? GatewayCalls.Failure(error) : success(outcome.Value);

    private static ulong[] HashesOf(IEnumerable<ByteString> keys) => [.. keys.Select(key => KeyCodec.HashOf(key.Span))];

    private async Task<GatewayResponse> RunAsync(GatewayRequest request, CancellationToken token)
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        if (request.Token is { Hashes.Count: > 0 and <= Limits.TransactionActionsMax } lookup)
        {
            return Respond(
                await Items.Transactions.FindAsync(lookup, token), static found => new() { Transact = found });
        }

        if (request is { Tokens: { } delivery, Tables: [var handed] })
        {
            ApiError? failure = catalog.GlobalTables.GetValueOrDefault(handed.GlobalId) is { Definition: var own }
                && own.Global.Ownership?.Owner == request.Region
                ? await TokenHandover.StoreAsync(parts, own.Id, delivery.Tokens, token)
                : ApiErrors.NotOwner;
            return failure is null ? new GatewayResponse() : GatewayCalls.Failure(failure);
        }

        // A caller with a later epoch knows of a change that this node has not heard of, or only asks for its health.
        if ((request.CallCase == Call.Ping || request.Tables.Any(table
                => table.Epoch > (catalog.GlobalTables.GetValueOrDefault(table.GlobalId)?.Schema.OwnerEpoch ?? 0)))
            && !await parts.GatewayClient.RefreshCatalogAsync(token))
        {
            return GatewayCalls.Failure(ApiErrors.NotApplied);
        }

        catalog = parts.Catalog.Current;
        if (request.CallCase == Call.Ping)
        {
            return new GatewayResponse();
        }

        if (!catalog.Cluster.IsStretch() || request.Tables.Count is 0 or > Limits.TransactionActionsMax
            || GatewayTables.Find(catalog, request) is not { } tables)
        {
            return GatewayCalls.Failure(ApiErrors.NotOwner);
        }

        ApiError? error = catalog.IsRolledBack ? ApiErrors.StretchRolledBack
            : !request.IsRead && !catalog.SpansZones() ? ApiErrors.StretchLacksZones
            : Import(request, tables);
        GatewayResponse response =
            error is null ? await ExecuteAsync(request, tables, token) : GatewayCalls.Failure(error);
        tables.Export(response.Error);

        // The table was dropped here after a handover.
        return response.Error?.Type == "ResourceNotFoundException" && request.CallCase != Call.Change
            ? GatewayCalls.Failure(ApiErrors.NotOwner)
            : response;
    }

    private static ApiError? Import(GatewayRequest request, GatewayTables tables) => request.CallCase switch
    {
        Call.Write => tables.Import(request.Write, isAlone: true),
        Call.Get => tables.Import(request.Get),
        Call.Range => tables.Import(request.Range.Request),
        Call.Transact => tables.Import(request.Transact),
        Call.TransactRead => tables.Import(request.TransactRead),
        Call.CatchUp => null,
        Call.Change when (request.Change.UpdateTable?.Name ?? request.Change.UpdateTtl?.Table)
            == tables.Definitions[0].Name && request.Change.UpdateTable?.IsForRegion() != true => null,
        _ => ApiErrors.GatewayCallMalformed("its kind"),
    };

    private async Task<GatewayResponse> ExecuteAsync(
        GatewayRequest request, GatewayTables tables, CancellationToken token) => request.CallCase switch
        {
            Call.Write => Respond(
                await Items.WriteAsync(KeyCodec.HashOf(request.Write.Key.Span), request.Write, token),
                done => new() { Write = tables.Export(request.Write, done, isApplied: true) }),
            Call.Get => Respond(
                await Items.GetAsync(KeyCodec.HashOf(request.Get.Key.Span), request.Get, token), CopyOf),
            Call.Range => Respond(
                await Items.ReadRangeAsync(request.Range.LowHash, request.Range.Request, token),
                static part => new() { Range = part.Page, LastHash = part.LastHash }),
            Call.Transact => await TransactAsync(request.Transact, tables, token),
            Call.TransactRead => Respond(
                await Items.TransactReadAsync(
                    request.TransactRead.Items, HashesOf(request.TransactRead.Items.Select(item => item.Key)), token),
                static items => new() { TransactRead = new() { Items = { items } } }),
            Call.Change => await ChangeAsync(request, tables.Definitions[0], token),
            _ => await WaitForMirrorAsync(request.Region, tables.Definitions[0].Id, token),
        };

    /// <summary>A local read lends its buffer.</summary>
    private static GatewayResponse CopyOf(GetResponse read)
    {
        using (read)
        {
            ByteString item = ByteString.CopyFrom(read.Item.Span);
            return new() { Get = new() { Found = read.Found, Size = read.Size, Item = item } };
        }
    }

    private async Task<GatewayResponse> TransactAsync(
        TransactRequest request, GatewayTables tables, CancellationToken token)
    {
        ulong[] hashes = HashesOf(request.Actions.Select(static action => action.Key));
        TokenLookup lookup = new() { Token = request.Token, Digest = request.Digest, Hashes = { hashes } };
        uint own = RegionId.Of(parts.Catalog.Current.Cluster.Region);
        return Respond(
            await _formerOwners.FindAsync(tables.Definitions, own, lookup, token)
                ?? await Items.TransactAsync(request, hashes, token),
            done =>
            {
                foreach ((WriteRequest action, WriteResponse result) in request.Actions.Zip(done.Actions))
                {
                    tables.Export(action, result, isApplied: done.Verdict == TransactVerdict.Done);
                }

                return new() { Transact = done };
            });
    }

    private async Task<GatewayResponse> ChangeAsync(
        GatewayRequest request, TableDefinition table, CancellationToken token)
    {
        TableDefinition? Current() => parts.Catalog.Current.Find(table.Id)?.Definition;

        // The caller's table may be ACTIVE again a little earlier than this one.
        for (long begun = parts.Time.GetTimestamp();
            Current() is { Status: not TableStatus.Active } && parts.Time.GetElapsedTime(begun) < s_changeWait;)
        {
            await Task.Delay(s_pollPause, parts.Time, token);
        }

        request.Change.Guard = new TableGuard { Name = table.Name, Id = table.Id };
        request.Change.UpdateTable?.RequestingRegion = request.Region;
        Outcome<TableDefinition> changed =
            await parts.GatewayClient.ChangeTableAsync(table.Name, request.Change, token);

        // The catalog's response has the earlier units, which a mirror must not merge.
        return changed.Error is { Status: 503 } ? GatewayCalls.Failure(ApiErrors.NotApplied)
            : changed.Error is { } error ? GatewayCalls.Failure(error)
            : Current() is { } now ? new GatewayResponse { Table = SharedSettings.WithoutLocalFields(now) }
            : GatewayCalls.Failure(ApiErrors.InternalFailure);
    }

    /// <summary>The groups pass their read barriers, so the first reports include every acknowledged write (hazard
    /// G11).</summary>
    private async Task<GatewayResponse> WaitForMirrorAsync(uint region, uint table, CancellationToken token)
    {
        LaneDrain drain = new();
        while (true)
        {
            Outcome<(uint Group, ReplicationResponse Response)[]> reports = await parts.GatewayClient.AskAllAsync(
                static (group, epoch) => new ReplicationRequest { Group = group, RangeEpoch = epoch, Status = new() },
                token);
            if (reports.Error is { } error)
            {
                return GatewayCalls.Failure(error);
            }

            drain.Note(
                from report in reports.Value
                from lane in report.Response.Status.States
                where (lane.Table, lane.Region) == (table, region)
                select (report.Group, lane));
            if (drain.IsDone)
            {
                return new GatewayResponse();
            }

            await Task.Delay(s_pollPause, parts.Time, token);
        }
    }
}
