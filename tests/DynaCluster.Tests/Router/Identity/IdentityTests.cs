using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using Google.Protobuf;

namespace DynaCluster.Tests.Router.Identity;

public sealed class IdentityTests : IDisposable
{
    private readonly GateBed _bed = new(AuthMode.Off);

    public void Dispose() => _bed.Dispose();

    [Fact]
    public void HazardS08_A_user_made_anew_has_nothing_of_the_one_before()
    {
        AccessCredentials key = _bed.Add("anna", ManagedPolicies.Administrator);
        string id = _bed.Identities.Users[0].Id;
        _bed.Change(new IdentityChange { DeleteKey = key.KeyId });
        _bed.Add("anna", "");
        Assert.NotEqual(id, _bed.Identities.Users[0].Id);
        Assert.Equal([ManagedPolicies.FullAccess], _bed.Identities.Users[0].Policies);
    }

    [Theory]
    [InlineData("a b", "", "A user name must")]
    [InlineData("new", "Everything", "There is no such policy")]
    [InlineData("reader", ManagedPolicies.Administrator, "The user reader already has the policy")]
    [InlineData("writer", "", "The user writer has 2 access keys")]
    public void A_key_that_does_not_fit_is_refused(string user, string policy, string text)
    {
        _bed.Add("writer", "");
        Assert.StartsWith(text, _bed.TryAdd(user, policy, AccessCredentials.Create())?.Message);
    }

    [Fact]
    public void A_key_is_of_one_user()
        => Assert.Equal(ApiErrors.KeyExists(_bed.Reader.KeyId), _bed.TryAdd("writer", "", _bed.Reader));

    [Fact]
    public void A_secret_opens_only_with_its_ring_and_its_id()
    {
        AccessKeyDefinition key = _bed.Identities.Users[0].Keys[0];
        Assert.Equal(_bed.Reader.Secret, new Keyring(_bed.KeyringFile).Open(key));
        Assert.Null(new Keyring(_bed.KeyringFile + "2").Open(key));
        Assert.Null(_bed.State.Keyring.Open(new AccessKeyDefinition(key) { Id = _bed.Writer.KeyId }));
    }

    [Theory]
    [InlineData(59, true)]
    [InlineData(61, false)]
    public void An_invitation_counts_once_within_an_hour(int minutes, bool counts)
    {
        RegionDefinition region = new() { Name = "eu", Id = RegionId.Of("eu"), ClusterId = "c", Endpoints = { "a:1" } };
        region.Account = "000000000000";
        AddRegionChange add = new() { Region = region, Invitation = ByteString.CopyFromUtf8("hash") };
        ApiError? Use() => _bed.Apply(edit => RegionRules.AddRegion(edit, add, _bed.Time.GetUtcNow()).Error);
        _bed.Change(new IdentityChange { Invite = add.Invitation });
        _bed.Time.Advance(TimeSpan.FromMinutes(minutes));
        Assert.Equal(counts, Use() is null);
        Assert.Equal(ApiErrors.InvitationUnknown, Use());
    }

    [Fact]
    public void A_full_list_of_invitations_drops_its_oldest_one()
    {
        ByteString[] hashes =
            [.. Enumerable.Range(0, AccessRules.InvitationsMax + 1).Select(
                static at => ByteString.CopyFromUtf8($"{at}"))];
        Assert.All(hashes, hash => Assert.Null(_bed.Change(new IdentityChange { Invite = hash })));
        Assert.Equal(hashes[1..], _bed.Identities.Invitations.Select(static one => one.SecretHash));
    }

    [Theory]
    [InlineData("[other]\naws_access_key_id=X\n[default]\naws_access_key_id = ID\naws_secret_access_key = a/b+=\n")]
    [InlineData("# mine\r\n[profile only]\r\n AWS_ACCESS_KEY_ID: ID \r\naws_secret_access_key=\"a/b+=\"")]
    [InlineData("export AWS_ACCESS_KEY_ID=ID\nexport AWS_SECRET_ACCESS_KEY='a/b+='\n")]
    public void Files_of_credentials_are_read_as_people_save_them(string text)
    {
        foreach (Encoding encoding in new[] { Encoding.UTF8, Encoding.Unicode, new UnicodeEncoding(false, false) })
        {
            File.WriteAllText(_bed.KeyringFile, text, encoding);
            Assert.Equal(new AccessCredentials("ID", "a/b+="), CredentialsFile.Read(_bed.KeyringFile).Credentials);
        }
    }
}
