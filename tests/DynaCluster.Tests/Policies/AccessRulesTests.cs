using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Policies.Documents;
using DynaCluster.Protocol;
using static DynaCluster.Tests.Policies.AccessBed;
using static DynaCluster.Tests.Policies.PolicyBed;

namespace DynaCluster.Tests.Policies;

public sealed class AccessRulesTests
{
    private static readonly Dictionary<string, AccessRecord> s_invalid = new()
    {
        ["A user name must have"] = User("a*"),
        ["A role name must have"] = Role(new string('r', Limits.UserNameLengthMax + 1)),
        ["A group name must have"] = Group(""),
        ["A policy name must have"] = new(User("ann")) { InlinePolicies = { ["a b"] = Allow() } },
        ["is a built-in policy"] = Policy(ManagedPolicies.ReadOnly),
        ["The kind must be"] = new() { Kind = AccessKind.TablePolicy, Name = "1", Document = Allow() },
        ["A policy needs a policy document"] = Policy("p", ""),
        ["A role needs a policy document"] = new(Role("app")) { Document = "" },
        ["A network needs an address range"] = Network("office"),
        ["A group cannot have a permissions boundary"] = new(Group("g")) { Boundary = ManagedPolicies.ReadOnly },
        ["A role cannot have groups"] = new(Role("app")) { Groups = { "g" } },
        ["A user cannot have a policy document"] = new(User("ann")) { Document = Allow() },
        ["10.0.0/8 is not an IP address"] = Network("office", "10.0.0/8"),
        ["must be 1 to 12 hours"] = new(Role("app")) { MaxSessionSeconds = Limits.SessionSecondsMax + 1 },
        ["A tag's key must have"] = new(User("ann")) { Tags = { ["team"] = "a*" } },
        ["must differ in more than case"] = new(User("ann")) { Tags = { ["team"] = "a", ["Team"] = "b" } },
        ["The policy p is invalid: There is no action dynamodb:Put (line 1"] =
            Policy("p", Document(Statement("Deny", "dynamodb:Put"))),
        ["The inline policy own is invalid"] = new(User("ann")) { InlinePolicies = { ["own"] = "" } },
        ["The trust policy is invalid: There is no user bob"] = Role("app", Iam + "user/bob"),
        ["is not in this cluster's account"] = Role("app", "111111111111"),
        ["There is no such policy: p"] = User("ann", "p"),
        ["There is no such policy: b"] = new(User("ann")) { Boundary = "b" },
        ["There is no such group: g"] = new(User("ann")) { Groups = { "g" } },
    };

    private readonly AccessBed _bed = new();

    public static TheoryData<string> Reasons => [.. s_invalid.Keys];

    [Theory]
    [MemberData(nameof(Reasons))]
    public void An_invalid_record_is_rejected(string reason)
        => AssertFails(reason, _bed.Apply(AccessAction.Create, s_invalid[reason]));

    [Fact]
    public void A_name_is_unique_within_its_kind()
    {
        _bed.Create(User("app"), Group("app"), Role("app"), Policy("app"), Network("app", "10.0.0.0/8"));
        Assert.Equal(5, _bed.Records.Length);
        Assert.All(_bed.Records, record => AssertFails("already exists", _bed.Apply(AccessAction.Create, record)));
    }

    [Theory]
    [InlineData(AccessAction.Update)]
    [InlineData(AccessAction.Delete)]
    [InlineData(AccessAction.RevokeSessions)]
    public void A_missing_record_cannot_be_changed(AccessAction action)
        => AssertFails("There is no such role: app", _bed.Apply(action, Role("app")));

    [Fact]
    public void A_request_cannot_set_ids_or_counters()
    {
        AccessRecord given = new(User("ann")) { Id = "chosen", References = 7, SessionGeneration = 7 };
        _bed.Create(given);
        Assert.Null(_bed.Update(given));
        AccessRecord user = Assert.Single(_bed.Records);
        Assert.Matches("^AIDA[A-Z2-7]{17}$", user.Id);
        Assert.Equal((0u, 0u), (user.References, user.SessionGeneration));
    }

    [Fact]
    public void An_update_adds_and_removes_what_it_names_and_keeps_the_rest()
    {
        _bed.Create(
            Policy("a"), Policy("b"), Policy("c"),
            new(User("ann", "a", "b")) { Boundary = "a", Tags = { ["x"] = "1", ["y"] = "1", ["z"] = "1" } });
        Assert.Null(_bed.Update(
            new(User("ann", "b", "c")) { Tags = { ["x"] = "2" } },
            new() { Policies = { "a" }, Tags = { ["y"] = "" } }));
        AccessRecord user = _bed.Find(AccessKind.User, "ann")!;
        Assert.Equal(["b", "c"], user.Policies);
        Assert.Equal(["x=2", "z=1"], user.Tags.Select(static tag => $"{tag.Key}={tag.Value}").Order());
        Assert.Equal("a", user.Boundary);
    }

    [Fact]
    public void Removing_something_that_a_record_does_not_have_fails()
    {
        _bed.Create(User("ann"));
        AssertFails("The user ann has no policy p", _bed.Update(User("ann"), new() { Policies = { "p" } }));
    }

    [Fact]
    public void An_update_is_validated_like_a_new_record()
    {
        _bed.Create(Policy("p"));
        AssertFails("The policy p is invalid", _bed.Update(Policy("p", "{}")));
    }

    [Fact]
    public void A_deleted_user_loses_its_keys_and_its_id()
    {
        _bed.Create(User("ann"));
        Assert.Null(_bed.AddKey("ann", "KEY"));
        string id = Assert.Single(_bed.Identities.Users).Id;
        Assert.Null(_bed.Apply(AccessAction.Delete, User("ann")));
        _bed.Create(User("ann"));
        UserDefinition user = Assert.Single(_bed.Identities.Users);
        Assert.Empty(user.Keys);
        Assert.NotEqual(id, user.Id);
    }

    [Fact]
    public void A_policy_can_be_deleted_only_after_its_last_use()
    {
        _bed.Create(Policy("p"), Group("staff", "p"), new(User("ann", "p")) { Boundary = "p" });
        Assert.Null(_bed.Update(Policy("p", Allow("dynamodb:Query"))));
        AssertFails("still used 3 times", _bed.Apply(AccessAction.Delete, Policy("p")));
        Assert.Null(_bed.Update(User("ann"), new() { Policies = { "p" } }));
        Assert.Null(_bed.Apply(AccessAction.Delete, Group("staff")));
        AssertFails("still used 1 time.", _bed.Apply(AccessAction.Delete, Policy("p")));
        Assert.Null(_bed.Update(User("ann"), new() { Boundary = "p" }));
        Assert.Null(_bed.Apply(AccessAction.Delete, Policy("p")));
        Assert.Null(_bed.Find(AccessKind.Policy, "p"));
    }

    [Fact]
    public void A_group_can_be_deleted_only_without_members()
    {
        _bed.Create(Group("staff"), new(User("ann")) { Groups = { "staff", "staff" } });
        AssertFails("still used 1 time.", _bed.Apply(AccessAction.Delete, Group("staff")));
        Assert.Null(_bed.Apply(AccessAction.Delete, User("ann"), Group("staff")));
        Assert.Empty(_bed.Records);
    }

    [Fact]
    public void References_and_sizes_stay_exact_through_random_changes()
    {
        Random random = new(38);
        string Name() => random.Next(2) == 0 ? "a" : "b";
        AccessRecord Any(int kind) => kind switch
        {
            0 => Policy(Name()),
            1 => Group(Name(), Name()),
            2 => new(Role(Name(), $"{Iam}{(random.Next(2) == 0 ? "user" : "role")}/{Name()}")) { Boundary = Name() },
            _ => new(User(Name(), Name())) { Groups = { Name() } },
        };
        AccessAction[] actions = [AccessAction.Create, AccessAction.Update, AccessAction.Delete];
        int applied = 0;
        for (int i = 0; i < 1_000; i++)
        {
            ApiError? error = _bed.Apply(Enumerable.Range(0, random.Next(1, 3)).Select(_ => new AccessChange
            {
                Action = actions[random.Next(actions.Length)],
                Record = Any(random.Next(4)),
                Removed = random.Next(3) == 0 ? new AccessRecord { Policies = { Name() } } : null,
            }));
            applied += error is null ? 1 : 0;
            AccessRecord[] all = _bed.Records;
            Assert.Equal(all.Sum(static record => record.CalculateSize()), _bed.Counters.AccessBytes);
            Assert.Equal(
                all.SelectMany(static one => one.Policies.Append(one.Boundary).Where(static name => name.Length > 0)
                    .Select(static name => $"Policy {name}").Concat(one.Groups.Select(static name => $"Group {name}")))
                    .Order(),
                all.SelectMany(static one => Enumerable.Repeat($"{one.Kind} {one.Name}", (int)one.References)).Order());
        }

        Assert.InRange(applied, 100, 900);
    }

    [Fact]
    public void If_one_of_several_changes_fails_none_is_stored()
    {
        AssertFails(
            "There is no such policy: missing",
            _bed.Apply(AccessAction.Create, Policy("p"), User("ann", "p"), User("bob", "missing"), Group("staff")));
        Assert.Equal(0, _bed.LastMutations);
    }

    [Fact]
    public void Every_change_raises_the_identity_revision()
    {
        _bed.Create(User("ann"));
        ulong before = _bed.Counters.IdentityRevision;
        _bed.Create(Policy("p"));
        Assert.Null(_bed.Update(Policy("p", Allow("dynamodb:Query"))));
        Assert.Null(_bed.AddKey("ann", "KEY"));
        Assert.Null(_bed.Apply(AccessAction.Delete, Policy("p")));
        Assert.Equal(before + 4, _bed.Counters.IdentityRevision);
    }

    [Theory]
    [InlineData("users", Limits.UsersMax)]
    [InlineData("policies", AccessRecordChecks.AttachedPoliciesMax)]
    [InlineData("groups", Limits.GroupsOfUserMax)]
    [InlineData("tags", AccessRecordChecks.IdentityTagsMax)]
    [InlineData("ranges", AccessRecordChecks.NetworkRangesMax)]
    public void A_count_can_reach_its_limit_but_not_exceed_it(string counted, int limit)
    {
        IEnumerable<AccessRecord> Records(string[] names) => counted switch
        {
            "users" => names.Select(static name => User(name)),
            "policies" => [.. names.Select(static name => Policy(name)), User("ann", names)],
            "groups" => [.. names.Select(static name => Group(name)), new(User("ann")) { Groups = { names } }],
            "tags" => [new(User("ann")) { Tags = { names.ToDictionary(static name => name) } }],
            _ => [Network("office", [.. names.Select(static name => $"10.0.0.{name}")])],
        };
        string[] names = [.. Enumerable.Range(0, limit + 1).Select(static number => $"{number}")];
        AssertFails($"most {limit} {counted}", _bed.Apply(AccessAction.Create, Records(names)));
        Assert.Null(_bed.Apply(AccessAction.Create, Records(names[1..])));
    }

    [Theory]
    [InlineData(AccessKind.Policy, 6_144)]
    [InlineData(AccessKind.User, 2_048)]
    [InlineData(AccessKind.Group, 5_120)]
    [InlineData(AccessKind.Role, 10_240)]
    public void HazardS32_Policies_have_the_size_limits_of_iam_in_which_whitespace_does_not_count(
        AccessKind kind, int limit)
    {
        AccessRecord Sized(int size) => kind == AccessKind.Policy ? Policy("p", OfSize(size) + " \n")
            : new(kind == AccessKind.Role ? Role("app") : new AccessRecord { Kind = kind, Name = "app" })
            {
                InlinePolicies = { ["a"] = OfSize(500) + " \n", ["b"] = OfSize(size - 500) },
            };
        AssertFails($"more than {limit} characters", _bed.Apply(AccessAction.Create, Sized(limit + 1)));
        Assert.Null(_bed.Apply(AccessAction.Create, Sized(limit)));
    }

    [Fact]
    public void HazardS32_Whitespace_cannot_make_a_record_too_large_for_a_log_entry()
    {
        string padded = Allow().PadRight(PolicyDocument.TextLengthMax);
        AccessRecord user = new(User("ann")) { InlinePolicies = { ["a"] = padded, ["b"] = padded } };
        AssertFails("too much whitespace", _bed.Apply(AccessAction.Create, user));
    }

    [Fact]
    public void HazardS32_A_resource_policy_has_at_most_20_kilobytes()
    {
        string policy = Document($$"""{"Effect":"Deny","Principal":"*","Action":"*","Resource":"{{Tables}}t"}""");
        Assert.Null(AccessRules.ParseResourcePolicy(policy.PadRight(20_480), Tables + "t").Error);
        Assert.Same(
            ApiErrors.ResourcePolicyTooLarge,
            AccessRules.ParseResourcePolicy(policy.PadRight(20_481), Tables + "t").Error);
    }

    [Fact]
    public void HazardS32_All_records_together_take_at_most_8_mebibytes()
    {
        string padded = Allow().PadRight(128 * 1024);
        _bed.Create(Enumerable.Range(0, 63).Select(number => Policy($"p{number}", padded)));
        Assert.Same(ApiErrors.AccessStoreFull, _bed.Apply(AccessAction.Create, Policy("last", padded)));
        Assert.Null(_bed.Apply(AccessAction.Delete, Policy("p0")));
        Assert.Null(_bed.Apply(AccessAction.Create, Policy("last", padded)));
    }

    [Fact]
    public void An_import_keeps_ids_references_and_keys_and_can_be_repeated()
    {
        _bed.Create(Policy("p"), Group("staff", "p"), new(User("ann", "p")) { Groups = { "staff" } });
        _bed.Create(Role("app", Iam + "user/ann"));
        Assert.Null(_bed.AddKey("ann", "KEY"));
        AccessChange[] export =
        [
            .. from kind in new[] { AccessKind.Policy, AccessKind.Group, AccessKind.User, AccessKind.Role }
               from record in _bed.Directory.All(kind)
               where record.ChangedAtMs > 0
               select new AccessChange
               {
                   Action = AccessAction.Import,
                   Record = record,
                   Keys = { kind == AccessKind.User ? _bed.Identities.Users[0].Keys : [] },
               },
        ];
        AccessBed target = new(seed: 2);
        Assert.Null(target.Apply(export));
        Assert.Null(target.Apply(export));

        // A session generation is a time too after an import, which ends earlier sessions.
        static AccessRecord WithoutTime(AccessRecord record) => new(record) { ChangedAtMs = 0, SessionGeneration = 0 };
        Assert.Equal(_bed.Records.Select(WithoutTime), target.Records.Select(WithoutTime));
        Assert.Equal(_bed.Identities.Users, target.Identities.Users);
    }

    [Fact]
    public void An_import_does_not_replace_another_record_with_the_same_name()
    {
        _bed.Create(User("ann"));
        AssertFails("has another user", _bed.Apply(AccessAction.Import, new AccessRecord(User("ann")) { Id = "ID" }));
    }

    [Fact]
    public void An_import_accepts_the_same_policy_from_another_time()
    {
        _bed.Create(Policy("p"));
        Assert.Null(_bed.Apply(AccessAction.Import, new AccessRecord(Assert.Single(_bed.Records)) { CreatedAtMs = 1 }));
    }

    [Fact]
    public void An_import_is_validated()
    {
        AssertFails("invalid id", _bed.Apply(AccessAction.Import, User("ann")));
        AssertFails("The policy p is invalid", _bed.Apply(AccessAction.Import, Policy("p", "{}")));
        AssertFails("There is no such policy", _bed.Apply(AccessAction.Import, Group("staff", "p")));
    }

    [Theory]
    [InlineData(ManagedPolicies.ReadOnly)]
    [InlineData(ManagedPolicies.FullAccess)]
    [InlineData(ManagedPolicies.Administrator)]
    public void A_user_that_has_only_keys_has_no_record(string policy)
    {
        Assert.Null(_bed.AddKey("ann", "KEY", policy));
        Assert.Equal([policy], Assert.Single(_bed.Identities.Users).Policies);
        Assert.Empty(_bed.Records);
        Assert.False(_bed.Identities.HasPolicies);
    }

    [Fact]
    public void Only_a_user_without_a_record_is_deleted_with_its_last_key()
    {
        _bed.Create(User("ann"));
        Assert.Null(_bed.AddKey("ann", "ANN") ?? _bed.AddKey("bob", "BOB") ?? _bed.AddKey("eve", "EVE"));
        _bed.Create(Role("app", Iam + "user/eve"));
        Assert.All(["ANN", "BOB", "EVE"], key => Assert.Null(_bed.Apply(new IdentityChange { DeleteKey = key })));
        Assert.Equal(["ann", "eve"], _bed.Identities.Users.Select(static user => user.Name));
    }

    [Fact]
    public void A_new_key_does_not_change_the_policies_of_its_user()
    {
        _bed.Create(User("ann"));
        AssertFails("already has the policy (none)", _bed.AddKey("ann", "KEY", ManagedPolicies.Administrator));
        Assert.Null(_bed.AddKey("ann", "KEY"));
        Assert.Empty(_bed.Directory.FindUser("ann")!.Policies);
    }
}
