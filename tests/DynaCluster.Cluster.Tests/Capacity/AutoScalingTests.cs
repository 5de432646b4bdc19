using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using static DynaCluster.Cluster.Tests.Capacity.ScalingCaller;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>The Application Auto Scaling API. These tests have no suite of their own, so that they also run against the
/// native server, which must evaluate cron expressions and find time zones.</summary>
[Collection<SharedServer>]
public sealed class AutoScalingTests(SharedServer shared) : IAsyncLifetime
{
    private const string Invalid = "ValidationException";
    private const string Missing = "ObjectNotFoundException";
    private const string Register = "RegisterScalableTarget";

    private static readonly string[] s_lists =
        ["ScalableTargets", "ScalingPolicies", "ScheduledActions", "ScalingActivities"];

    private CapacityTable _table = null!; // created before each test
    private ScalingCaller _writes = null!; // as above

    private string Endpoint => shared.Server.Endpoint;

    public async ValueTask InitializeAsync()
    {
        _table = await CapacityTable.CreateAsync(Endpoint);
        _writes = new ScalingCaller(Endpoint, _table.Name);
    }

    public ValueTask DisposeAsync()
    {
        _writes.Dispose();
        _table.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_target_is_registered_changed_in_part_and_deregistered()
    {
        string arn = await _writes.RegisterAsync(1, 100);
        Assert.StartsWith("arn:aws:application-autoscaling:us-east-1:000000000000:scalable-target/", arn);
        await _writes.CallAsync(Register, "`MaxCapacity`:80,`SuspendedState`:{`DynamicScalingInSuspended`:true}");

        JsonNode? target = Assert.Single(await _writes.DescribeAsync("ScalableTargets"));
        AssertHas(
            $$"""
            `ResourceId`:`{{_writes.ResourceId}}`,`ScalableDimension`:`{{_writes.Dimension}}`,{{Bounds(1, 80)}},
            `ServiceNamespace`:`dynamodb`,`ScalableTargetARN`:`{{arn}}`,`SuspendedState`:{
              `DynamicScalingInSuspended`:true,`DynamicScalingOutSuspended`:false,`ScheduledScalingSuspended`:false}
            """,
            target);
        Assert.StartsWith("arn:aws:iam::", (string?)target!["RoleARN"]);
        await _writes.CallAsync("DeregisterScalableTarget");
        await _writes.FailsAsync(Missing, "DeregisterScalableTarget");
    }

    [Fact]
    public async Task A_policy_is_stored_replaced_and_deleted()
    {
        await _writes.FailsAsync(Missing, "PutScalingPolicy", _writes.Policy("p"));
        await _writes.RegisterAsync();
        JsonNode first = await _writes.CallAsync("PutScalingPolicy", _writes.Policy("p"));
        await _writes.CallAsync("PutScalingPolicy", _writes.Policy("p", 40));

        AssertHas(
            $"{_writes.Policy("p", 40)},`Alarms`:[],`PolicyARN`:`{first["PolicyARN"]}`",
            Assert.Single(await _writes.DescribeAsync("ScalingPolicies", "`PolicyNames`:[`p`,`other`]")));
        await _writes.CallAsync("DeleteScalingPolicy", "`PolicyName`:`p`");
        await _writes.FailsAsync(Missing, "DeleteScalingPolicy", "`PolicyName`:`p`");
    }

    [Fact]
    public async Task A_scheduled_action_is_stored_changed_in_part_and_deleted()
    {
        string action = Schedule("s", "rate(2 days)") + ",`StartTime`:4000000000,`EndTime`:4100000000.5";
        await _writes.FailsAsync(Missing, "PutScheduledAction", action);
        await _writes.RegisterAsync();
        await _writes.CallAsync("PutScheduledAction", action);
        AssertHas(action, Assert.Single(await _writes.DescribeAsync("ScheduledActions")));

        await _writes.CallAsync("PutScheduledAction", "`ScheduledActionName`:`s`,`Schedule`:`at(2099-01-01T00:00:00)`");
        AssertHas(
            Schedule("s", "at(2099-01-01T00:00:00)") + ",`StartTime`:null,`EndTime`:null",
            Assert.Single(await _writes.DescribeAsync("ScheduledActions", "`ScheduledActionNames`:[`s`]")));
        await _writes.CallAsync("DeleteScheduledAction", "`ScheduledActionName`:`s`");
        await _writes.FailsAsync(Missing, "DeleteScheduledAction", "`ScheduledActionName`:`s`");
    }

    [Fact]
    public async Task A_target_has_tags()
    {
        JsonNode target = await _writes.CallAsync(Register, Bounds(1, 9) + ",`Tags`:{`a`:`1`,`b`:`2`}");
        string arn = $"`ResourceARN`:`{target["ScalableTargetARN"]}`";
        await _writes.CallAsync("TagResource", arn + ",`Tags`:{`b`:`3`,`c`:``}");
        await _writes.CallAsync("UntagResource", arn + ",`TagKeys`:[`a`,`absent`]");
        AssertHas("`Tags`:{`b`:`3`,`c`:``}", await _writes.CallAsync("ListTagsForResource", arn));

        string many = string.Join(',', Enumerable.Range(0, 49).Select(static i => $"`k{i}`:`v`"));
        await _writes.FailsAsync("TooManyTagsException", "TagResource", $"{arn},`Tags`:{{{many}}}");
        await _writes.FailsAsync(Invalid, Register, "`Tags`:{`d`:`4`}");
        await _writes.FailsAsync("ResourceNotFoundException", "ListTagsForResource", $"`ResourceARN`:`{_table.Arn}`");
    }

    [Fact]
    public async Task Pages_have_every_entry_once()
    {
        foreach (string resource in (string[])[_table.Name, $"{_table.Name}/index/{CapacityTable.Gsi}"])
        {
            foreach (string kind in (string[])["Read", "Write"])
            {
                using ScalingCaller caller = new(Endpoint, resource, kind);
                await caller.RegisterAsync(5, 9);
                await caller.CallAsync("PutScalingPolicy", caller.Policy("p"));
                await caller.CallAsync("PutScheduledAction", Schedule("s", "at(2099-01-01T00:00:00)"));
            }
        }

        const string all = "`ResourceId`:null,`ScalableDimension`:null";
        foreach (string list in s_lists)
        {
            List<JsonNode?> entries = [];
            string next = "null";
            do
            {
                JsonNode page = await _writes.CallAsync($"Describe{list}", $"{all},`MaxResults`:3,`NextToken`:{next}");
                Assert.InRange(page[list]!.AsArray().Count, 1, 3);
                entries.AddRange(page[list]!.AsArray());
                next = page["NextToken"]?.ToJsonString() ?? "";
            }
            while (next.Length > 0 && entries.Count < 1000);

            string[] own = [.. entries.Where(one => $"{one!["ResourceId"]}/".StartsWith(
                $"{_writes.ResourceId}/", StringComparison.Ordinal))
                    .Select(static one => $"{one!["ScalableDimension"]}")];
            Assert.Equal((list, 4, 4), (list, own.Length, own.Distinct().Count()));
            await _writes.FailsAsync("InvalidNextTokenException", $"Describe{list}", "`NextToken`:`wrong`");
        }
    }

    [Fact]
    public async Task HazardK23_Scaling_changes_the_units_and_leaves_the_table_ACTIVE()
    {
        await _writes.RegisterAsync(30, 100);

        TableDescription table = await _table.DescribeAsync();
        Assert.Equal(
            (TableStatus.ACTIVE, 1, 30),
            (table.TableStatus, table.ProvisionedThroughput.ReadCapacityUnits,
                table.ProvisionedThroughput.WriteCapacityUnits));
        AssertHas(
            "`Description`:`Setting write capacity units to 30.`,`StatusCode`:`Successful`",
            Assert.Single(await _writes.DescribeAsync("ScalingActivities")));
        await _writes.RegisterAsync(5, 10);
        await _table.ProvisionAsync(2, 7);
    }

    [Fact]
    public async Task HazardK20_Targets_are_deleted_with_their_table()
    {
        await _writes.RegisterAsync(5, 100);
        await _writes.CallAsync("PutScalingPolicy", _writes.Policy("p"));
        await _writes.CallAsync("PutScheduledAction", Schedule("s", "at(2099-01-01T00:00:00)"));
        await _table.DeleteAsync();
        await _writes.FailsAsync(Missing, "DeregisterScalableTarget");
        await _table.CreateAsync(_table.Define());
        foreach (string list in s_lists)
        {
            Assert.Empty(await _writes.DescribeAsync(list));
        }
    }

    [Fact]
    public async Task Targets_are_deleted_with_their_index()
    {
        using ScalingCaller index = new(Endpoint, $"{_table.Name}/index/{CapacityTable.Gsi}", "Read");
        await index.RegisterAsync(5, 100);
        await _table.UpdateAsync(
            new() { GlobalSecondaryIndexUpdates = [new() { Delete = new() { IndexName = CapacityTable.Gsi } }] });
        Assert.Empty(await index.DescribeAsync("ScalableTargets"));
        await index.FailsAsync(Missing, "DeregisterScalableTarget");
    }

    [Fact]
    public async Task A_switch_to_on_demand_keeps_targets_and_allows_no_new_ones()
    {
        using ScalingCaller reads = new(Endpoint, _table.Name, "Read");
        await _writes.RegisterAsync();
        await _table.UpdateAsync(new() { BillingMode = BillingMode.PAY_PER_REQUEST });
        Assert.Single(await _writes.DescribeAsync("ScalableTargets"));
        Assert.Contains("PAY_PER_REQUEST", await reads.FailsAsync(Invalid, Register, Bounds(1, 9)));
    }

    [Fact(Explicit = true)]
    public async Task HazardK24_An_action_fires_once_at_its_time()
    {
        await _writes.RegisterAsync();
        DateTimeOffset due = default;
        await Eventually.IsSoAsync("the action is stored before its time", async () =>
        {
            due = DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 3);
            await _writes.CallAsync("PutScheduledAction", Schedule("s", $"at({due:s})"));
            return TimeProvider.System.GetUtcNow() < due;
        });

        await Eventually.IsSoAsync("the minimum is 50", async ()
            => (await _table.DescribeAsync()).ProvisionedThroughput.WriteCapacityUnits == 50);

        JsonNode firing = Assert.Single(
            await _writes.DescribeAsync("ScalingActivities"), static one => $"{one!["Cause"]}".Contains("scheduled"))!;
        double late = (double)firing["StartTime"]! - due.ToUnixTimeSeconds();
        TestContext.Current.TestOutputHelper?.WriteLine($"The action fired {late:0.0} s after its time.");
        Assert.True(late >= 0, $"{firing}");
        Assert.Equal(0, await NextFiringAsync());
    }

    [Fact]
    public async Task HazardK24_A_schedule_is_evaluated_in_its_time_zone_and_with_the_weekdays_of_AWS()
    {
        await _writes.RegisterAsync();
        foreach ((string expression, string zone, string expected) in (IEnumerable<(string, string, string)>)
        [
            ("cron(30 8 1 7 ? 2099)", "Europe/Berlin", "2099-07-01T06:30:00Z"),
            ("cron(30 8 1 1 ? 2099)", "Europe/Berlin", "2099-01-01T07:30:00Z"),
            ("cron(0 9 ? 1 1 2099)", "Asia/Kolkata", "2099-01-04T03:30:00Z"), // a Sunday
            ("cron(0 9 ? JAN MON#2 2099)", "UTC", "2099-01-12T09:00:00Z"),
            ("at(2099-07-01T12:00:00)", "America/New_York", "2099-07-01T16:00:00Z"),
        ])
        {
            await _writes.CallAsync("PutScheduledAction", Schedule("s", expression) + $",`Timezone`:`{zone}`");
            Assert.Equal(
                DateTimeOffset.Parse(expected, CultureInfo.InvariantCulture),
                DateTimeOffset.FromUnixTimeMilliseconds(await NextFiringAsync()));
        }
    }

    [Fact]
    public async Task Invalid_requests_are_rejected()
    {
        await _writes.FailsAsync(Invalid, Register, "`MinCapacity`:1");
        await _writes.RegisterAsync();
        string policy = _writes.Policy("p"), schedule = Schedule("s", "rate(1 day)");
        foreach ((string operation, string members) in (IEnumerable<(string, string)>)
        [
            (Register, Bounds(0, 5)), (Register, Bounds(6, 5)), (Register, "`MinCapacity`:101"),
            (Register, "`ServiceNamespace`:`ecs`"), (Register, "`ResourceId`:`table/absent`," + Bounds(1, 2)),
            (Register, "`ResourceId`:`service/a/b`"), (Register, "`ResourceId`:null"),
            (Register, "`ScalableDimension`:`dynamodb:index:ReadCapacityUnits`"),
            ("PutScalingPolicy", _writes.Policy("p", 9)), ("PutScalingPolicy", _writes.Policy("p", 91)),
            ("PutScalingPolicy", _writes.Policy("")), ("PutScalingPolicy", policy.Replace("BWrite", "BRead")),
            ("PutScalingPolicy", policy.Replace("`TargetTrackingScaling`", "`StepScaling`")),
            ("PutScalingPolicy", "`PolicyName`:`p`"), ("DescribeScalableTargets", "`MaxResults`:-1"),
            ("PutScheduledAction", Schedule("a/b", "rate(1 day)")), ("PutScheduledAction", Schedule("s", "daily")),
            ("PutScheduledAction", Schedule("s", "rate(0 days)")),
            ("PutScheduledAction", Schedule("s", "cron(0 8 * * * *)")),
            ("PutScheduledAction", Schedule("s", "cron(0 8 ? * 0 *)")),
            ("PutScheduledAction", Schedule("s", "at(2099-02-30T00:00:00)")),
            ("PutScheduledAction", Schedule("s", "rate(1 day)", "")),
            ("PutScheduledAction", Schedule("s", "rate(1 day)", Bounds(6, 5))),
            ("PutScheduledAction", schedule + ",`Timezone`:`Mars/Olympus`"),
            ("PutScheduledAction", schedule + ",`Timezone`:`../UTC`"),
            ("PutScheduledAction", schedule + ",`StartTime`:4000000001,`EndTime`:4000000000"),
        ])
        {
            await _writes.FailsAsync(Invalid, operation, members);
        }
    }

    [Fact(Explicit = true)]
    public async Task No_value_of_a_member_causes_an_internal_error()
    {
        string arn = $"`ResourceARN`:`{await _writes.RegisterAsync()}`", page = "`MaxResults`:1,`NextToken`:`MQ`";
        string times = ",`Timezone`:`Europe/Berlin`,`StartTime`:4000000000,`EndTime`:4100000000";
        List<string> faults = [];
        foreach ((string operation, string members) in (IEnumerable<(string, string)>)
        [
            (Register, Bounds(1, 9) + ",`RoleARN`:`r`,`Tags`:{},`SuspendedState`:{`ScheduledScalingSuspended`:true}"),
            ("PutScalingPolicy", _writes.Policy("p")),
            ("PutScheduledAction", Schedule("s", "cron(0 8 ? * 2 *)", Bounds(1, 9)) + times),
            ("PutScheduledAction", Schedule("s", "rate(99999 days)") + times),
            ("TagResource", arn + ",`Tags`:{`a`:`b`}"), ("UntagResource", arn + ",`TagKeys`:[`a`]"),
            ("ListTagsForResource", arn), ("DescribeScalableTargets", page + ",`ResourceIds`:[]"),
            ("DescribeScalingPolicies", page + ",`PolicyNames`:[]"),
            ("DescribeScheduledActions", page + ",`ScheduledActionNames`:[]"),
            ("DescribeScalingActivities", "`MaxResults`:1,`NextToken`:``,`IncludeNotScaledActivities`:true"),
            ("DeleteScalingPolicy", "`PolicyName`:`p`"), ("DeleteScheduledAction", "`ScheduledActionName`:`s`"),
            ("DeregisterScalableTarget", ""),
        ])
        {
            foreach (string body in OddRequests.Of(_writes.Request(members)))
            {
                (HttpStatusCode status, string text) = await _writes.SendAsync(operation, body);
                if (status == HttpStatusCode.OK && operation.StartsWith("Put", StringComparison.Ordinal))
                {
                    // A stored value must not break the responses that contain it.
                    string list = operation == "PutScalingPolicy" ? "ScalingPolicies" : "ScheduledActions";
                    (status, text) = await _writes.SendAsync($"Describe{list}", _writes.Request().ToJsonString());
                }

                if (status is not (HttpStatusCode.OK or HttpStatusCode.BadRequest))
                {
                    faults.Add($"{operation} {body[..Math.Min(body.Length, 400)]}: {text}");
                }
            }
        }

        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    private async Task<long> NextFiringAsync()
    {
        using CapacityOperator admin = new(shared.Server.Grpc);
        return (await admin.StatusAsync(_table.Name)).Resources[0].Writes.Scaling.Schedules[0].NextMs;
    }
}
