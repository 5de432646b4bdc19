using System.Buffers;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Requests;
using Microsoft.Net.Http.Headers;

namespace DynaCluster.Router.Identity;

/// <summary>Verifies AWS Signature Version 4, with DynamoDB's errors in DynamoDB's order. Thread-safe.</summary>
internal sealed class SigV4Verifier(string region, string service, TimeProvider time)
{
    public const string TargetName = "X-Amz-Target";

    private const string TokenName = "X-Amz-Security-Token";

    private static readonly string[] s_connectionSpellings =
        ["Keep-Alive", "Keep-alive", "KEEP-ALIVE", "Close", "CLOSE", "upgrade", "UPGRADE"];

    private readonly string _behindDay = $"/{region}/{service}/{SigV4.Terminator}";

    /// <summary>Most requests of one second say the same time.</summary>
    private volatile Tuple<string, DateTimeOffset>? _lastTime;

    /// <summary>All that can be judged before the body is read.</summary>
    public SignatureClaim Inspect(RequestView request, AccessKeys keys)
    {
        // Of an SDK's headers only the time and the signature at the end change.
        ReadOnlyMemory<char> header = request.Find(HeaderNames.Authorization).GetValueOrDefault();
        int end = Math.Max(0, header.Length - CanonicalRequest.HexLength);
        ReadOnlySpan<char> sentTime = request[SignatureFields.TimeName];
        string said = _lastTime is { Item1: var last } && sentTime.SequenceEqual(last) ? last : sentTime.ToString();
        return keys.Signers.TryGetValue(header.Span[..end], out Signer? known) && request.QueryString.Length == 0
            && CheckTime(said, Limits.SignatureSkewMax, out DateTimeOffset ends) is null
            && CheckScope(known.Scope, said) is null
            ? ClaimOf(new(known, header[end..], said, ends) { TimeHeader = SignatureFields.TimeName })
            : InspectAnew(request, keys, header.Span[..end]);
    }

    /// <param name="payload">The hash of the body as it came, in hex; never what the request says of it.</param>
    /// <returns>Null: the claim's signer has signed this request.</returns>
    public static ApiError? Verify(RequestView request, in SignatureClaim claim, ReadOnlySpan<byte> payload)
    {
        if (claim.Signer is not { } signer)
        {
            return claim.Error ?? ApiErrors.MissingSignature;
        }

        Span<byte> said = stackalloc byte[SHA256.HashSizeInBytes];
        if (Convert.FromHexString(claim.Signature.Span, said, out _, out int length) != OperationStatus.Done
            || !(Matches(request, claim, payload, said[..length])
                || MatchesWithOtherConnectionCase(request, claim, payload, said[..length])))
        {
            return ApiErrors.WrongSignature;
        }

        // The signer may have been remembered from a request with another token, or with none.
        return TokenOf(request).SequenceEqual(signer.Token) ? null : ApiErrors.UnknownKey;
    }

    /// <summary>A DAX client sends the string that it has signed, whose hash covers only a constant and the time.
    /// </summary>
    /// <returns>An error, or a claim that has been verified.</returns>
    public SignatureClaim Verify(ConnectionSignature signature, AccessKeys keys)
    {
        if (signature.StringToSign.Split('\n') is not [SigV4.Algorithm, var said, var scope, _]
            || scope.AsSpan().Count('/') != 3)
        {
            return ApiErrors.WrongSignature;
        }

        ApiError? error = CheckTime(said, Limits.SignatureSkewMax, out DateTimeOffset ends) ?? CheckScope(scope, said);
        Outcome<AccessKey> key = error is null ? keys.Find(signature.KeyId, signature.Token) : error;
        if (key.Error is not null || key.Value.Token != signature.Token)
        {
            return key.Error ?? ApiErrors.UnknownKey;
        }

        Signer signer = new(key.Value, scope, signedHeaders: "");
        Span<byte> right = stackalloc byte[SHA256.HashSizeInBytes], given = stackalloc byte[SHA256.HashSizeInBytes];
        signer.SigningKey.Hmac(Encoding.UTF8.GetBytes(signature.StringToSign), right);
        return Convert.FromHexString(signature.Signature, given, out _, out int length) == OperationStatus.Done
            && CryptographicOperations.FixedTimeEquals(given[..length], right)
            ? ClaimOf(new(signer, default, said, ends))
            : ApiErrors.WrongSignature;
    }

    /// <returns>Empty if the request has no session token.</returns>
    public static ReadOnlySpan<char> TokenOf(RequestView request) => request.Find(TokenName) is { } token ? token.Span
        : request.QueryString.Length > 0 ? request.Query[TokenName].ToString()
        : "";

    private static bool Matches(
        RequestView request, in SignatureClaim claim, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> said,
        string? connection = null)
    {
        Signer signer = claim.Signer!; // Verify has checked it
        Span<byte> right = stackalloc byte[SHA256.HashSizeInBytes];
        signer.SigningKey.Hmac(
            CanonicalRequest.OfThread.StringToSign(request, claim, signer, payload, connection), right);
        return CryptographicOperations.FixedTimeEquals(said, right);
    }

    /// <summary>Kestrel replaces the well-known values of the Connection header with its own letter case, but a client
    /// signs the value that it sent. The usual spellings of the same value are tried in its place.</summary>
    private static bool MatchesWithOtherConnectionCase(
        RequestView request, in SignatureClaim claim, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> said)
    {
        foreach (string spelling in s_connectionSpellings)
        {
            if (request[HeaderNames.Connection].Equals(spelling, StringComparison.OrdinalIgnoreCase)
                && Matches(request, claim, payload, said, spelling))
            {
                return true;
            }
        }

        return false;
    }

    private static ApiError? CheckHeaders(in SignatureFields said, RequestView request)
        => !said.Signs("Host") ? ApiErrors.HeaderUnsigned("Host")
            : !said.Algorithm.Span.SequenceEqual(SigV4.Algorithm) ? ApiErrors.AlgorithmUnknown(said.Algorithm.Span)
            : said.Scope.Count('/') != 3 ? ApiErrors.CredentialMalformed(said.Credential.Span)
            : said.TimeHeader is { } date && !said.Signs(date) ? ApiErrors.HeaderUnsigned(date)
            : !said.Signs(TargetName) && request.Find(TargetName) is not null ? ApiErrors.HeaderUnsigned(TargetName)
            : null;

    /// <param name="start">The Authorization header without what would be a signature at its end.</param>
    private SignatureClaim InspectAnew(RequestView request, AccessKeys keys, ReadOnlySpan<char> start)
    {
        SignatureFields said = SignatureFields.Of(request);
        DateTimeOffset ends = default;
        ApiError? error = said.Error ?? CheckTime(said.Time, said.AgeMax, out ends) ?? CheckHeaders(said, request)
            ?? CheckScope(said.Scope, said.Time);
        Outcome<AccessKey> key = error is null ? keys.Find(said.KeyId, TokenOf(request).ToString()) : error;
        if (key.Error is not null)
        {
            return key.Error;
        }

        // Only what follows from the start alone is remembered by it: else a stranger could spoil a client's entry.
        Signer signer = new(key.Value, said.Scope.ToString(), said.SignedHeaders.ToString());
        if (said.TimeHeader == SignatureFields.TimeName && said.Signs(TargetName) && start.EndsWith("Signature=")
            && request[HeaderNames.Authorization][start.Length..].ToString().All(char.IsAsciiHexDigit))
        {
            AccessKeys.Remember(keys.Signers.Dictionary, start.ToString(), signer);
        }

        return ClaimOf(new(signer, said.Signature, said.Time, ends) { TimeHeader = said.TimeHeader });
    }

    /// <summary>The claim of a session ends with the session, and so does everything that is cached from it.</summary>
    private SignatureClaim ClaimOf(in SignatureClaim claim)
    {
        if (claim.Signer?.Caller.Session is not { } session)
        {
            return claim;
        }

        DateTimeOffset ends = DateTimeOffset.FromUnixTimeMilliseconds(session.EndsAtMs);
        return time.GetUtcNow() > ends
            ? ApiErrors.SessionExpired
            : claim with { Ends = ends < claim.Ends ? ends : claim.Ends };
    }

    private ApiError? CheckTime(string said, TimeSpan ageMax, out DateTimeOffset ends)
    {
        ends = default;
        if (_lastTime is not { } last || last.Item1 != said)
        {
            if (!DateTimeOffset.TryParseExact(
                said, SigV4.TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
                out DateTimeOffset parsed))
            {
                return ApiErrors.SignatureTimeMalformed(said);
            }

            _lastTime = last = Tuple.Create(said, parsed);
        }

        DateTimeOffset now = time.GetUtcNow();
        TimeSpan age = now - last.Item2;
        if (age > ageMax || age < -Limits.SignatureSkewMax)
        {
            return age > ageMax
                ? ApiErrors.SignatureExpired(said, SigV4.TimeOf(now - ageMax), SigV4.TimeOf(now), ageMax)
                : ApiErrors.SignatureEarly(said, SigV4.TimeOf(now + Limits.SignatureSkewMax), SigV4.TimeOf(now));
        }

        ends = last.Item2 + ageMax;
        return null;
    }

    private ApiError? CheckScope(ReadOnlySpan<char> scope, string said)
    {
        ReadOnlySpan<char> day = said.AsSpan(0, SigV4.DayLength);
        return scope.StartsWith(day) && scope[day.Length..].SequenceEqual(_behindDay)
            ? null
            : ApiErrors.ScopeWrong(scope.ToString().Split('/'), string.Concat(day, _behindDay).Split('/'), said);
    }
}
