using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Identity;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.AutoScaling;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;
using DynaCluster.Telemetry.Audit;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Identity;

/// <summary>
/// The first stage of the request pipeline, for all of a node's endpoints. It authenticates a request, authorizes the
/// operations that name no resource, and creates the <see cref="RequestAccess"/> for the later stages. Thread-safe.
/// </summary>
public sealed class Gatekeeper(AccessState state, RouterOptions options)
{
    /// <summary>How long a DAX connection's signature is valid. Clients renew it after at most 225 s.</summary>
    internal static readonly TimeSpan DaxSignatureDuration = TimeSpan.FromMinutes(5);

    private const int UsualKeyIdLength = 20;
    private const int ShownKeyIdLength = 4;

    private static readonly string[] s_proxyHeaders = ["Forwarded", "X-Forwarded-For", "X-Real-IP", "Via"];

    private readonly SigV4Verifier _dynamo = new(options.Region, "dynamodb", state.Time);
    private readonly SigV4Verifier _sts = new(options.Region, "sts", state.Time);
    private readonly SigV4Verifier _iam = new(options.Region, "iam", state.Time);
    private readonly SigV4Verifier _scaling = new(options.Region, ScalingOperation.Service, state.Time);
    private readonly SigV4Verifier _kms = new(options.Region, DescribeKeyOperation.Service, state.Time);
    private readonly SigV4Verifier _calls = new(options.Region, SigV4.CallService, state.Time);
    private readonly SigV4Verifier _dax = new(options.Region, "dax", state.Time);
    private volatile AccessKeys? _keys;

    public AuthMode Mode => state.Mode;

    public string Region => options.Region;

    /// <summary>Null if the node has no audit log.</summary>
    public AuditLog? Audit { get; init; }

    private AccessKeys Keys => _keys is { } keys && keys.AreOf(state) ? keys : _keys = new AccessKeys(state);

    /// <summary>Admits a gRPC call by its headers, and leaves its <see cref="RequestAccess"/> in the call's features.
    /// </summary>
    /// <param name="isConfidential">It came by TLS or over loopback.</param>
    /// <param name="isOnHttpPort">That port is often forwarded, so a peer on loopback proves nothing.</param>
    /// <returns>Null if the call may continue.</returns>
    public ApiError? AdmitCall(HttpContext context, Permit permit, bool isConfidential, bool isOnHttpPort = false)
    {
        if (permit.IsByCertificate)
        {
            return null;
        }

        HttpContextView request = new(context);
        bool isGuarded = permit.IsAboutSecrets && (isOnHttpPort || !Loopback.Is(request.Source));
        Outcome<Caller>? caller = Mode == AuthMode.Off && !isGuarded ? default(Outcome<Caller>?)
            : isConfidential ? VerifyCall(context.Request, request)
            : (Outcome<Caller>)ApiErrors.SignedInClearText;
        Outcome<RequestAccess> access = Admit(request, permit, caller, isGuarded || Mode == AuthMode.On);
        if (access.Error is null)
        {
            context.Features.Set(access.Value);
        }

        return access.Error;
    }

    /// <summary>Admits a DAX request. A signature is not bound to its connection, so it must not travel in plaintext.
    /// </summary>
    /// <param name="peer">Has the connection's latest <see cref="ConnectionSignature"/> as a feature.</param>
    internal Outcome<RequestAccess> AdmitDax(HttpContext peer, Permit permit, bool isConfidential)
    {
        ConnectionSignature? signature = peer.Features.Get<ConnectionSignature>();
        Outcome<Caller>? caller = Mode == AuthMode.Off ? default(Outcome<Caller>?)
            : isConfidential ? VerifyConnection(signature)
            : (Outcome<Caller>)ApiErrors.DaxInClearText;
        return Admit(new HttpContextView(peer), permit, caller, Mode == AuthMode.On, signature?.KeyId);
    }

    /// <summary>Admits an HTTP request whose body has been read.</summary>
    /// <param name="claim">Null if authentication is off.</param>
    internal Outcome<RequestAccess> Admit(
        RequestView request, Permit permit, in SignatureClaim? claim, RequestBody body)
    {
        if (permit.IsUnsigned)
        {
            bool isExposed = Mode != AuthMode.Off && !IsLocal(request) && !request.IsSecure;
            return Admit(
                request, permit, isExposed ? (Outcome<Caller>)ApiErrors.WebIdentityNeedsTls : default(Outcome<Caller>?),
                Mode == AuthMode.On);
        }

        Outcome<Caller>? caller = claim is not { } signed ? default(Outcome<Caller>?)
            : Verify(request, signed, body) is { } error ? error
            : (Outcome<Caller>)signed.Signer!.Caller; // it has signed
        return permit.IsAboutSecrets && CheckAccessManagement(request, permit) is { } rejection
            ? Admit(request, permit, (Outcome<Caller>)rejection, isEnforced: true)
            : Admit(request, permit, caller, Mode == AuthMode.On);
    }

    /// <summary>Reports a request that is rejected before its body is read.</summary>
    internal ApiError? Refuse(RequestView request, Permit permit, ApiError error)
        => Admit(request, permit, (Outcome<Caller>)error, Mode == AuthMode.On).Error;

    /// <summary>All that can be judged before the body is read.</summary>
    internal SignatureClaim Inspect(RequestView request, ReadOnlySpan<char> target)
        => (target.StartsWith(Rights.OperatorPrefix, StringComparison.Ordinal) ? _calls
            : target.StartsWith(ScalingOperation.Prefix, StringComparison.Ordinal) ? _scaling
            : target is DescribeKeyOperation.Target ? _kms
            : _dynamo).Inspect(request, Keys);

    internal SignatureClaim Inspect(RequestView request, QueryProtocol service)
        => (service == QueryProtocol.Iam ? _iam : _sts).Inspect(request, Keys);

    /// <summary>Null: the claim's key has signed this request with this body.</summary>
    private static ApiError? Verify(RequestView request, in SignatureClaim claim, RequestBody body)
    {
        if (claim.Signer is null || body.SentHash is not null)
        {
            return SigV4Verifier.Verify(request, claim, body.SentHash);
        }

        Span<byte> hash = stackalloc byte[CanonicalRequest.HexLength];
        CanonicalRequest.Hash(body.Span, hash);
        return SigV4Verifier.Verify(request, claim, hash);
    }

    /// <param name="caller">Null if nobody is asked for credentials.</param>
    /// <param name="connectionKeyId">The key with which a DAX connection was signed.</param>
    private Outcome<RequestAccess> Admit(
        RequestView request, Permit permit, Outcome<Caller>? caller, bool isEnforced, string? connectionKeyId = null)
    {
        RequestAccess Create(Caller? proven)
            => new(permit, request) { State = state, Audit = Audit, Caller = proven, IsEnforced = isEnforced };
        if ((caller?.Error ?? CheckOperator(caller?.Value, request)) is { } unproven)
        {
            RequestAccess stranger = Create(null);
            ApiError? refusal = stranger.Reject(unproven);
            stranger.Report(refusal, ClaimedKeyOf(request, connectionKeyId));
            return refusal is null ? Create(null) : refusal;
        }

        RequestAccess access = Create(caller?.Value);
        ApiError? error = permit switch
        {
            { Scope: PermitScope.Open or PermitScope.Resource } => null,
            { Actions: [var action] } => access.Authorize(
                [new Demand(action, permit.Scope == PermitScope.AllTables ? options.TableArn("*") : "*")]),
            _ => caller is null ? null : access.Reject(ApiErrors.NotAuthorized(
                caller.Value.Value.Principal.Arn, permit.Operation, "*", "because no policy can allow it")),
        };
        if (error is not null)
        {
            access.Report(error);
            return error;
        }

        return access;
    }

    private ApiError? CheckAccessManagement(RequestView request, Permit permit) => Mode == AuthMode.On
        ? (IsLocal(request) || request.IsSecure ? null : ApiErrors.AccessManagementNeedsTls)
        : IsLocal(request) && permit.IsReadOnly ? null
        : Mode == AuthMode.Off && options.IsEphemeral && permit.Service == "iam" ? null
        : ApiErrors.AccessManagementNeedsAuthentication;

    /// <summary>Stricter than for gRPC, because web pages and proxies make strangers' HTTP requests look local.
    /// </summary>
    private static bool IsLocal(RequestView request) => Loopback.Is(request.Source)
        && request is { IsForwarded: false, IsRelayed: false, IsFromTrustedProxy: false }
        && !Array.Exists(s_proxyHeaders, header => request.Find(header) is not null);

    private static bool IsFromThisMachine(RequestView request)
        => request is { IsForwarded: false, IsRelayed: false, Source: { } source }
            && (Loopback.Is(source) || source.Equals(request.LocalAddress));

    private ApiError? CheckOperator(Caller? caller, RequestView request)
        => state.IsOperatorLocal && caller?.KeyId == state.Operator.KeyId && !IsFromThisMachine(request)
            ? ApiErrors.UnknownKey
            : null;

    /// <summary>A client may have swapped its key id and secret, so an unknown id that could be a secret, or
    /// that a slash of the secret has cut short, is never reported in full.</summary>
    private string ClaimedKeyOf(RequestView request, string? ofConnection)
    {
        SignatureFields fields = SignatureFields.Of(request);
        string id = ofConnection ?? fields.KeyId.ToString();
        bool isNoSecret = id.Length < Limits.SecretLengthMin
            || (id.Length == UsualKeyIdLength
                && id.All(static c => char.IsAsciiLetterUpper(c) || char.IsAsciiDigit(c)));
        return id.Length <= ShownKeyIdLength
            || (isNoSecret && (ofConnection is not null || fields.Scope.Count('/') == 3))
            || state.Catalog.Current.Identities.Users.Any(user => user.Keys.Any(key => key.Id == id))
            ? id
            : id[..ShownKeyIdLength] + "...";
    }

    private Outcome<Caller> VerifyConnection(ConnectionSignature? signature)
    {
        (AccessKeys keys, DateTimeOffset now) = (Keys, state.Time.GetUtcNow());
        if (signature is null || now - signature.ReceivedAt > DaxSignatureDuration)
        {
            return ApiErrors.MissingSignature;
        }

        if (signature.Verified is var (known, caller, ends) && known == keys && now <= ends)
        {
            return caller;
        }

        SignatureClaim claim = _dax.Verify(signature, keys);
        if (claim.Signer is not { } signer)
        {
            return claim.Error ?? ApiErrors.MissingSignature;
        }

        signature.Verified = (keys, signer.Caller, claim.Ends);
        return signer.Caller;
    }

    private Outcome<Caller> VerifyCall(HttpRequest request, RequestView view)
    {
        AccessKeys keys = Keys;
        string header = request.Headers.Authorization.ToString();
        if (keys.Verified.TryGetValue(header, out VerifiedCall? known) && known.Path == request.Path.Value
            && state.Time.GetUtcNow() <= known.Ends
            && (known.Caller.Session is null || SigV4Verifier.TokenOf(view).SequenceEqual(known.Token)))
        {
            return known.Caller;
        }

        SignatureClaim claim = _calls.Inspect(view, keys);
        if (SigV4Verifier.Verify(view, claim, Encoding.ASCII.GetBytes(SigV4.UnsignedPayload)) is { } error)
        {
            return error;
        }

        Caller caller = claim.Signer!.Caller; // it has signed
        AccessKeys.Remember(
            keys.Verified, header, new VerifiedCall(request.Path.Value ?? "", caller, claim.Signer.Token, claim.Ends));
        return caller;
    }
}
