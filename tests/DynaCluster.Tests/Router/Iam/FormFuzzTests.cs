using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Text;
using DynaCluster.Processes;
using DynaCluster.Router.Iam;
using DynaCluster.Tests.Policies;

namespace DynaCluster.Tests.Router.Iam;

/// <summary>Seeded mutations of tokens, and of the forms of STS and IAM.</summary>
public sealed class FormFuzzTests
{
    private const int RequestsOfSeed = 2_000;

    private static readonly string[] s_pieces =
    [
        "", "\"", "{", "}", "[", "]", ",", ":", ".", "..", "=", "&", "%", "%00", "%ff", "%ED%A0%80", "+", " ", "/",
        "*", "<", "\\", "\\ud800", "\\u0000", "null", "true", "-1", "1e999", "99999999999999999999", "\u00e9", "\0",
        "${", "v0", "\"sub\":\"eve\",", "\"alg\":\"none\",", "\"exp\":\"x\",", "\"aud\":{},", "\"zip\":\"DEF\",",
        "&Tags.member.1.Key=", "&Marker=", "&MaxItems=", "&Path=", "&Policy=", "&PolicyArns.member.1.arn=",
        new string('a', 300),
    ];

    [Fact]
    public Task Mutations_cause_no_failure_and_no_session_from_an_altered_claim() => RunSeedsAsync(0, 1);

    [Fact(Explicit = true)]
    public Task A_million_mutations_cause_no_failure_and_no_session_from_an_altered_claim()
        => RunSeedsAsync(1, 1_000_000 / RequestsOfSeed);

    private static async Task RunSeedsAsync(int first, int count)
    {
        ConcurrentBag<int> succeeded = [];
        await Parallel.ForAsync(
            first, first + count, TestContext.Current.CancellationToken,
            async (seed, _) => await RunAsync(seed, succeeded));

        // Harmless mutations of both kinds of form get through. They are rare, so one seed may have none.
        Assert.Superset(new HashSet<int> { 2, 3 }, succeeded.ToHashSet());
    }

    /// <param name="succeeded">Receives the kind of each request that succeeds.</param>
    private static async Task RunAsync(int seed, ConcurrentBag<int> succeeded)
    {
        Random random = new(seed);
        using IamBed bed = new();
        using TestIssuer issuer = new("one.example", seed % 4 == 1 ? "ES256" : "RS256");
        bed.Register(issuer);
        Assert.Null(bed.CreateRole(issuer.Trust("")));
        string claims = issuer.Claims(
            bed.Now, more: "`groups`:[`a`],`azp`:`web`,`https://aws.amazon.com/tags`:{`principal_tags`:{`a`:[`b`]}}");
        string token = issuer.Sign(claims);
        string[] forms = [.. IamActions.All.Select(static action => action.Name).Order().Select(FormOf)];
        for (int i = 0; i < RequestsOfSeed; i++)
        {
            string? altered = i % 4 < 2 ? Alter(token, random) : null;
            string body = (i % 4) switch
            {
                2 => Mutate(IamBed.ExchangeForm(token), random),
                3 => Mutate(forms[random.Next(forms.Length)], random),

                // The issuer's signature lets odd claims reach the later stages.
                _ => IamBed.ExchangeForm(i % 100 == 0 ? issuer.Sign(Mutate(claims, random)) : altered!),
            };
            FormReply reply = await bed.PostAsync(i % 4 == 3 ? bed.Gate.State.Operator : null, "iam", body);
            Assert.True(reply.Status < 500 && reply.All("Code").Length <= 1, $"Seed {seed}: {body}\n{reply.Xml}");
            if (reply.Xml.Contains("<SessionToken>", StringComparison.Ordinal) && i % 100 != 0)
            {
                Assert.Contains(token[..(token.LastIndexOf('.') + 1)], Uri.UnescapeDataString(body));
                Assert.Equal("ann", reply["SubjectFromWebIdentityToken"]);
            }

            if (reply.Status == 200)
            {
                succeeded.Add(i % 4);
            }
        }
    }

    private static string FormOf(string action) => IamBed.Form(
    [
        $"Action={action}", "Version=2010-05-08", .. IamPermissionTests.FieldsOf(action),
        .. from name in IamActions.Find(action)!.Parameters
           let field = name switch
           {
               "PolicyDocument" => $"={PolicyBed.Allow(resource: PolicyBed.Tables + "${one.example:sub}")}",
               "AssumeRolePolicyDocument" => $"={PolicyBed.Trusting("one.example").Replace("AWS", "Federated")}",
               "VersionId" => "=v2",
               "Path" or "PathPrefix" => "=/",
               "MaxItems" or "ClientID" or "Description" => "=1",
               "PermissionsBoundary" => "=arn:aws:iam::aws:policy/AdministratorAccess",
               "Tags[]" => ".member.1.Key=a",
               "TagKeys[]" or "ClientIDList[]" => ".member.1=a",
               _ => null,
           }
           where field is not null
           select name.TrimEnd('[', ']') + field,
    ]);

    /// <summary>Mutates the token's text, or the JSON of its header or its claims.</summary>
    private static string Alter(string token, Random random)
    {
        string[] parts = token.Split('.');
        if (random.Next(3) is < 2 and var at)
        {
            string json = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(parts[at]));
            parts[at] = TestIssuer.Encode(Mutate(json, random));
            return string.Join('.', parts);
        }

        return Mutate(token, random);
    }

    private static string Mutate(string text, Random random)
    {
        for (int count = random.Next(1, 3); count > 0; count--)
        {
            // Most mutations of the beginning of a form would only make its action unknown.
            int at = Math.Max(random.Next(text.Length + 1), random.Next(text.Length + 1) / random.Next(1, 3));
            int end = Math.Min(text.Length, at + (random.Next(4) == 0 ? random.Next(40) : random.Next(2)));
            text = text[..at] + random.Next(4) switch
            {
                0 => $"{(char)random.Next('0', 'z' + 1)}",
                1 => text[at..end] + text[at..end],
                _ => s_pieces[random.Next(s_pieces.Length)],
            } + text[end..];
        }

        return text;
    }
}
