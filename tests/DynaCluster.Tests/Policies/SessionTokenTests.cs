using System.Buffers.Text;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Identity;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Identity;
using DynaCluster.Tests.Storage;
using Google.Protobuf;

namespace DynaCluster.Tests.Policies;

public sealed class SessionTokenTests : IDisposable
{
    private const string KeyId = "DYNTSESSION";

    private readonly TemporaryFolder _folder = new();
    private readonly AccessBed _bed = new();
    private readonly Keyring _keyring;
    private readonly SessionToken _session;

    public SessionTokenTests()
    {
        _keyring = new Keyring(_folder[Keyring.FileName]);
        Assert.Null(_bed.Reseal(_keyring.AddNew()));
        _session = new() { ClusterId = _bed.Snapshot.Cluster.ClusterId, KeyId = KeyId, Secret = "the session secret" };
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Another_node_with_the_keyring_opens_a_token()
        => Assert.Equal(_session, SessionTokens.Open(Seal(), KeyId, CopyKeyring(), _bed.Snapshot));

    [Fact]
    public void A_token_does_not_reveal_its_secret()
        => Assert.DoesNotContain(_session.Secret, Encoding.Latin1.GetString(Base64Url.DecodeFromChars(Seal())));

    [Fact]
    public void HazardS26_After_a_rotation_a_stolen_keyring_cannot_create_sessions()
    {
        Keyring stolen = CopyKeyring();
        string forged = SessionTokens.Seal(_session, stolen, _bed.Snapshot);
        Assert.NotNull(Open(forged));
        Assert.Null(_bed.Reseal(_keyring.AddNew()));
        Assert.Null(Open(forged));
        Assert.NotNull(Open(Seal()));
    }

    [Fact]
    public void HazardS26_After_a_rotation_a_stolen_keyring_opens_no_stored_secret()
    {
        AccessCredentials credentials = AccessCredentials.Create();
        Assert.Null(_bed.AddKey("ann", _keyring.Seal(credentials, _keyring.AnyKey())));
        Keyring stolen = CopyKeyring();
        ulong next = _keyring.AddNew();
        Assert.Null(_bed.Reseal(next, _keyring.Seal(credentials, next)));
        AccessKeyDefinition stored = _bed.Identities.Users[0].Keys[0];
        Assert.Equal(credentials.Secret, _keyring.Open(stored));
        Assert.Null(stolen.Open(stored));
    }

    [Fact]
    public void HazardS26_A_new_access_key_cannot_bring_a_replaced_sealing_key_back()
    {
        AccessKeyDefinition late = _keyring.Seal(AccessCredentials.Create(), _keyring.AnyKey());
        ulong next = _keyring.AddNew();
        Assert.Null(_bed.Reseal(next));
        Assert.Same(ApiErrors.KeysChangedMeanwhile, _bed.AddKey("ann", late));
        Assert.Equal(next, _keyring.AnyKey(_bed.Identities.RetiredKeys));
    }

    [Fact]
    public void HazardS26_A_rotation_fails_if_an_access_key_was_added_meanwhile()
    {
        ResealChange rotation = new() { Revision = _bed.Identities.Revision, SealingKey = _keyring.AddNew() };
        Assert.Null(_bed.AddKey("ann", _keyring.Seal(AccessCredentials.Create(), _bed.Identities.SealingKey)));
        Assert.Same(ApiErrors.KeysChangedMeanwhile, _bed.Apply(new IdentityChange { Reseal = rotation }));
    }

    [Theory]
    [InlineData("DYNTOTHER")]
    [InlineData("dyntsession")]
    [InlineData(KeyId + "2")]
    [InlineData("")]
    public void HazardS27_A_token_is_rejected_with_another_key_id(string keyId)
        => Assert.Null(SessionTokens.Open(Seal(), keyId, _keyring, _bed.Snapshot));

    [Fact]
    public void HazardS27_A_token_is_rejected_by_another_cluster_with_the_same_keyring()
    {
        AccessBed other = new(seed: 2);
        Assert.Null(other.Reseal(_bed.Identities.SealingKey));
        Assert.Null(SessionTokens.Open(Seal(), KeyId, _keyring, other.Snapshot));
    }

    /// <summary>An administrator can choose the id and the secret of an access key.</summary>
    [Fact]
    public void HazardS27_The_encrypted_secret_of_an_access_key_is_not_a_token()
    {
        AccessCredentials chosen = new("session", _session.ToByteString().ToStringUtf8());
        byte[] box = _keyring.Seal(chosen, _bed.Identities.SealingKey).SealedSecret.ToByteArray();
        Assert.Null(Open(Base64Url.EncodeToString([Base64Url.DecodeFromChars(Seal())[0], .. box])));
    }

    [Fact]
    public void HazardS32_A_token_above_the_length_limit_is_rejected()
    {
        _session.Policy = PolicyBed.OfSize(SessionRequest.SessionPolicySizeMax);
        Assert.NotNull(Open(Seal()));
        _session.Policy = PolicyBed.OfSize(Limits.SessionTokenLengthMax);
        Assert.Null(Open(Seal()));
    }

    private string Seal() => SessionTokens.Seal(_session, _keyring, _bed.Snapshot);

    private SessionToken? Open(string token) => SessionTokens.Open(token, KeyId, _keyring, _bed.Snapshot);

    private Keyring CopyKeyring() => new(_folder[Keyring.FileName]);
}
