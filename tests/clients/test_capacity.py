"""Throttling as boto3 sees it, and the calls of terraform's resources for auto scaling and Contributor Insights."""
import datetime
import unittest

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError
from test_boto3 import CLIENT, SETTINGS, table_name

IMPATIENT = boto3.client("dynamodb", config=Config(retries={"total_max_attempts": 1}), **SETTINGS)
SCALING = boto3.client("application-autoscaling", **SETTINGS)
PROVISIONED = {"ProvisionedThroughput": {"ReadCapacityUnits": 1, "WriteCapacityUnits": 1}}
ON_DEMAND = {"BillingMode": "PAY_PER_REQUEST", "OnDemandThroughput": {"MaxWriteRequestUnits": 1}}
ITEM = {"pk": {"S": "a"}}


class TableTest(unittest.TestCase):
    def create(self, kind, billing, tags=None):
        """Creates a table, and returns its name and ARN."""
        name = table_name(f"{self.id().rsplit('.', 1)[1]}-{kind}")
        more = {"Tags": [{"Key": key, "Value": value} for key, value in tags.items()]} if tags else {}
        created = CLIENT.create_table(
            TableName=name, KeySchema=[{"AttributeName": "pk", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "pk", "AttributeType": "S"}], **billing, **more)
        CLIENT.get_waiter("table_exists").wait(TableName=name, WaiterConfig={"Delay": 1})
        self.addCleanup(CLIENT.delete_table, TableName=name)
        return name, created["TableDescription"]["TableArn"]


class Throttling(TableTest):
    def test_exception_and_reason(self):
        for billing, error, member, reason in (
            (PROVISIONED, "ProvisionedThroughputExceededException", "ThrottlingReasons", "ProvisionedThroughput"),
            (ON_DEMAND, "ThrottlingException", "throttlingReasons", "MaxOnDemandThroughput"),
        ):
            with self.subTest(error):
                table, arn = self.create(error, billing, {"dynacluster:throughput": "on"})
                IMPATIENT.put_item(TableName=table, Item={**ITEM, "pad": {"S": "x" * 390_000}})  # minutes of debt
                with self.assertRaises(ClientError) as raised:
                    IMPATIENT.put_item(TableName=table, Item=ITEM)
                response = raised.exception.response
                self.assertEqual(response["Error"]["Code"], error)
                # Older versions of botocore drop the member, because their service model does not have it.
                if "ThrottlingReason" in IMPATIENT.meta.service_model.shape_names:
                    self.assertEqual(response[member], [{"reason": f"TableWrite{reason}Exceeded", "resource": arn}])

    def test_default_retries_succeed(self):
        for kind, billing in (("provisioned", PROVISIONED), ("on-demand", ON_DEMAND)):
            with self.subTest(kind):
                table, _ = self.create(kind, billing, {"dynacluster:refuse-every": "2"})
                responses = [CLIENT.put_item(TableName=table, Item=ITEM) for _ in range(3)]
                self.assertEqual([one["ResponseMetadata"]["RetryAttempts"] for one in responses], [0, 1, 1])

    def test_batch_writer_resends_unprocessed_items(self):
        name, _ = self.create("batch", PROVISIONED, {"dynacluster:refuse-every": "3"})
        table = boto3.resource("dynamodb", **SETTINGS).Table(name)
        with table.batch_writer() as batch:
            for i in range(60):
                batch.put_item(Item={"pk": str(i)})
        self.assertEqual(table.scan(ConsistentRead=True)["Count"], 60)


class Terraform(TableTest):
    """Each test creates, reads, updates and deletes one resource. A read must return what was written, or else the next
    plan would not be empty."""

    def setUp(self):
        self.table, _ = self.create("scaled", PROVISIONED)
        self.target = {"ServiceNamespace": "dynamodb", "ResourceId": f"table/{self.table}",
                       "ScalableDimension": "dynamodb:table:ReadCapacityUnits"}
        self.arn = SCALING.register_scalable_target(
            **self.target, MinCapacity=1, MaxCapacity=100, Tags={"team": "a"})["ScalableTargetARN"]

    def assert_only(self, found, expected):
        self.assertEqual([{name: one.get(name) for name in expected} for one in found], [expected])

    def test_aws_appautoscaling_target(self):
        def read():
            return SCALING.describe_scalable_targets(
                ServiceNamespace="dynamodb", ResourceIds=[self.target["ResourceId"]],
                ScalableDimension=self.target["ScalableDimension"])["ScalableTargets"]

        self.assert_only(read(), {**self.target, "MinCapacity": 1, "MaxCapacity": 100, "ScalableTargetARN": self.arn})
        SCALING.register_scalable_target(**self.target, MinCapacity=5, MaxCapacity=50, RoleARN=read()[0]["RoleARN"])
        SCALING.untag_resource(ResourceARN=self.arn, TagKeys=["team"])
        SCALING.tag_resource(ResourceARN=self.arn, Tags={"owner": "b"})
        self.assert_only(read(), {"MinCapacity": 5, "MaxCapacity": 50, "ScalableTargetARN": self.arn})
        self.assertEqual(SCALING.list_tags_for_resource(ResourceARN=self.arn)["Tags"], {"owner": "b"})
        SCALING.deregister_scalable_target(**self.target)
        self.assertEqual(read(), [])
        with self.assertRaises(SCALING.exceptions.ObjectNotFoundException):
            SCALING.deregister_scalable_target(**self.target)

    def test_aws_appautoscaling_policy(self):
        name = f"DynamoDBReadCapacityUtilization:table/{self.table}"
        for percent in (70.0, 42.5):
            policy = {**self.target, "PolicyName": name, "PolicyType": "TargetTrackingScaling"}
            policy["TargetTrackingScalingPolicyConfiguration"] = {
                "TargetValue": percent, "ScaleInCooldown": 0, "ScaleOutCooldown": 60, "DisableScaleIn": False,
                "PredefinedMetricSpecification": {"PredefinedMetricType": "DynamoDBReadCapacityUtilization"}}
            arn = SCALING.put_scaling_policy(**policy)["PolicyARN"]
            found = SCALING.describe_scaling_policies(**self.target, PolicyNames=[name])["ScalingPolicies"]
            self.assert_only(found, {**policy, "PolicyARN": arn, "Alarms": []})
        SCALING.delete_scaling_policy(**self.target, PolicyName=name)
        with self.assertRaises(SCALING.exceptions.ObjectNotFoundException):
            SCALING.delete_scaling_policy(**self.target, PolicyName=name)

    def test_aws_appautoscaling_scheduled_action(self):
        for bounds in ({"MinCapacity": 20}, {"MaxCapacity": 30}):
            action = {**self.target, "ScheduledActionName": "morning", "Schedule": "cron(0 8 ? * MON-FRI *)",
                      "Timezone": "Europe/Berlin", "ScalableTargetAction": bounds,
                      "StartTime": datetime.datetime.fromisoformat("2099-01-01T00:00:00+00:00")}
            SCALING.put_scheduled_action(**action)
            found = SCALING.describe_scheduled_actions(
                ServiceNamespace="dynamodb", ResourceId=self.target["ResourceId"], ScheduledActionNames=["morning"])
            self.assert_only(found["ScheduledActions"], {**action, "EndTime": None})
        SCALING.delete_scheduled_action(**self.target, ScheduledActionName="morning")
        with self.assertRaises(SCALING.exceptions.ObjectNotFoundException):
            SCALING.delete_scheduled_action(**self.target, ScheduledActionName="morning")

    def test_aws_dynamodb_contributor_insights(self):
        for action, first, settled in (("ENABLE", "ENABLING", "ENABLED"), ("DISABLE", "DISABLING", "DISABLED")):
            changed = CLIENT.update_contributor_insights(TableName=self.table, ContributorInsightsAction=action)
            found = CLIENT.describe_contributor_insights(TableName=self.table)
            self.assertEqual([one["ContributorInsightsStatus"] for one in (changed, found)], [first, settled])
