using System.Globalization;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace DynaCluster.Router.Identity;

/// <summary>The unverified signature fields from a request's Authorization header or query string.</summary>
internal struct SignatureFields
{
    private static readonly TimeSpan s_presignedAgeMax = TimeSpan.FromDays(7);

    public const string SignatureParameter = "X-Amz-Signature";
    public const string TimeName = "X-Amz-Date";

    private const string AlgorithmParameter = "X-Amz-Algorithm";
    private const string CredentialParameter = "X-Amz-Credential";
    private const string HeadersParameter = "X-Amz-SignedHeaders";

    private static readonly string[] s_parameters =
        [AlgorithmParameter, CredentialParameter, SignatureParameter, HeadersParameter, TimeName];

    public ReadOnlyMemory<char> Algorithm { get; private set; }

    public ReadOnlyMemory<char> Credential { get; private set; }

    public ReadOnlyMemory<char> SignedHeaders { get; private set; }

    public ReadOnlyMemory<char> Signature { get; private set; }

    /// <summary>As it stands in what is signed.</summary>
    public string Time { get; private set; }

    /// <summary>The header that says the time; null: the query does.</summary>
    public string? TimeHeader { get; private set; }

    /// <summary>For how long after its time it counts.</summary>
    public TimeSpan AgeMax { get; private set; }

    /// <summary>Null: none is missing.</summary>
    public ApiError? Error { get; private set; }

    public readonly ReadOnlySpan<char> KeyId => Credential.Span[..Math.Max(0, Credential.Span.IndexOf('/'))];

    /// <summary>day/region/service/aws4_request.</summary>
    public readonly ReadOnlySpan<char> Scope => Credential.Span[(Credential.Span.IndexOf('/') + 1)..].TrimEnd('/');

    public static SignatureFields Of(RequestView request)
    {
        SignatureFields fields = new() { Time = "", AgeMax = Limits.SignatureSkewMax };
        string header = request.FindText(HeaderNames.Authorization) ?? "";
        ApiError? error = request.QueryString.Length > 0 && request.Query.ContainsKey(AlgorithmParameter)
            ? header.Length > 0 ? ApiErrors.TwoSignatures : fields.Read(request.Query)
            : header.StartsWith("AWS4-", StringComparison.Ordinal) ? fields.Read(header, request)
            : ApiErrors.MissingSignature;
        fields.Error = error;
        return fields;
    }

    public readonly bool Signs(string header)
    {
        ReadOnlySpan<char> names = SignedHeaders.Span;
        foreach (Range name in names.Split(';'))
        {
            if (names[name].Equals(header, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }
        }

        return false;
    }

    private static ReadOnlyMemory<char>? ValueOf(ReadOnlyMemory<char> part, string name)
        => part.Span.StartsWith(name) ? part[name.Length..] : default(ReadOnlyMemory<char>?);

    private ApiError? Read(string header, RequestView request)
    {
        foreach (Range range in header.AsSpan().SplitAny(',', ' '))
        {
            ReadOnlyMemory<char> part = header.AsMemory(range);
            Algorithm = Algorithm.IsEmpty ? part : Algorithm;
            Credential = ValueOf(part, "Credential=") ?? Credential;
            SignedHeaders = ValueOf(part, "SignedHeaders=") ?? SignedHeaders;
            Signature = ValueOf(part, "Signature=") ?? Signature;
        }

        (TimeHeader, Time) = (TimeName, request.FindText(TimeName) ?? "");
        if (Time.Length == 0)
        {
            (TimeHeader, Time) = ("Date", request.FindText(HeaderNames.Date) ?? "");
            if (HeaderUtilities.TryParseDate(Time, out DateTimeOffset date))
            {
                Time = SigV4.TimeOf(date);
            }
        }

        if (!Credential.IsEmpty && !Signature.IsEmpty && !SignedHeaders.IsEmpty && Time.Length > 0)
        {
            return null;
        }

        string?[] missing =
        [
            Credential.IsEmpty ? nameof(Credential) : null, Signature.IsEmpty ? nameof(Signature) : null,
            SignedHeaders.IsEmpty ? nameof(SignedHeaders) : null,
        ];
        return ApiErrors.IncompleteHeader(missing.OfType<string>(), Time.Length > 0, header);
    }

    private ApiError? Read(IQueryCollection query)
    {
        Algorithm = query[AlgorithmParameter].ToString().AsMemory();
        Credential = query[CredentialParameter].ToString().AsMemory();
        SignedHeaders = query[HeadersParameter].ToString().AsMemory();
        Signature = query[SignatureParameter].ToString().AsMemory();
        Time = query[TimeName].ToString();
        if (Array.FindAll(s_parameters, name => string.IsNullOrEmpty(query[name])) is { Length: > 0 } missing)
        {
            return ApiErrors.IncompleteQuery(missing);
        }

        if (query["X-Amz-Expires"] is { Count: > 0 } said)
        {
            AgeMax = int.TryParse(said, NumberStyles.None, CultureInfo.InvariantCulture, out int seconds)
                ? TimeSpan.FromSeconds(seconds)
                : TimeSpan.MaxValue;
        }

        return AgeMax > s_presignedAgeMax ? ApiErrors.PresignedTooLong : null;
    }
}
