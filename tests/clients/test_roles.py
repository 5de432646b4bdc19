"""boto3 and the AWS CLI with a role_arn profile and resource policies, against a lab that has the user "clients"."""
import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import boto3
from botocore.exceptions import ClientError
from test_boto3 import CLIENT, ENDPOINT, KEY, SECRET

ACCOUNT = "arn:aws:iam::000000000000"
KEY_OF_ITEM = {"pk": {"S": "a"}}


def policy(**statement):
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]})


def dyna(*arguments, text=None):
    command = [os.environ["DYNA"], *arguments, "--dir", os.environ["DYNA_LAB"]]
    subprocess.run(command, input=text, text=True, check=True, stdout=subprocess.DEVNULL)


def aws(*arguments):
    return subprocess.run(["aws", "--profile", "reader", *arguments], capture_output=True, text=True, check=False)


class Roles(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.arn = CLIENT.create_table(
            TableName="roles", BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "pk", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "pk", "AttributeType": "S"}])["TableDescription"]["TableArn"]
        CLIENT.get_waiter("table_exists").wait(TableName="roles", WaiterConfig={"Delay": 1})
        CLIENT.put_item(TableName="roles", Item=KEY_OF_ITEM)
        trust = policy(Effect="Allow", Principal={"AWS": f"{ACCOUNT}:user/clients"}, Action="sts:AssumeRole",
                       Condition={"StringEquals": {"sts:ExternalId": "agreed"}})
        dyna("roles", "create", "reader", "--policy", "AmazonDynamoDBReadOnlyAccess", "--trust", "-", text=trust)

    def setUp(self):
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (home / "config").write_text(
            f"[profile source]\naws_access_key_id = {KEY}\naws_secret_access_key = {SECRET}\n"
            f"[profile reader]\nrole_arn = {ACCOUNT}:role/reader\nsource_profile = source\nexternal_id = agreed\n"
            "role_session_name = report\nregion = us-east-1\n")
        self.enterContext(mock.patch.dict(os.environ, {
            "HOME": str(home), "AWS_CONFIG_FILE": str(home / "config"), "AWS_ENDPOINT_URL": ENDPOINT,
            "AWS_SHARED_CREDENTIALS_FILE": os.devnull, "AWS_EC2_METADATA_DISABLED": "true"}))

    def test_boto3_assumes_the_role_of_its_profile(self):
        session = boto3.Session(profile_name="reader")
        self.assertEqual("arn:aws:sts::000000000000:assumed-role/reader/report",
                         session.client("sts").get_caller_identity()["Arn"])
        table = session.client("dynamodb")
        self.assertEqual(KEY_OF_ITEM, table.get_item(TableName="roles", Key=KEY_OF_ITEM, ConsistentRead=True)["Item"])
        with self.assertRaisesRegex(ClientError, "assumed-role/reader/report is not authorized"):
            table.delete_item(TableName="roles", Key=KEY_OF_ITEM)

    def test_the_cli_assumes_the_role_and_a_resource_policy_applies_to_it(self):
        put = ["dynamodb", "put-item", "--table-name", "roles", "--item", '{"pk":{"S":"b"}}']
        self.assertIn("AccessDeniedException", aws(*put).stderr)
        allow = policy(Effect="Allow", Principal={"AWS": f"{ACCOUNT}:role/reader"}, Action="dynamodb:PutItem",
                       Resource=self.arn)
        revision = CLIENT.put_resource_policy(ResourceArn=self.arn, Policy=allow)["RevisionId"]
        allowed = aws(*put)
        self.assertEqual(0, allowed.returncode, allowed.stderr)
        stored = json.loads(aws("dynamodb", "get-resource-policy", "--resource-arn", self.arn).stdout)
        self.assertEqual(revision, stored["RevisionId"])
        with self.assertRaisesRegex(ClientError, "PolicyNotFoundException"):
            CLIENT.delete_resource_policy(ResourceArn=self.arn, ExpectedRevisionId="1")
        CLIENT.delete_resource_policy(ResourceArn=self.arn, ExpectedRevisionId=revision)
        self.assertIn("AccessDeniedException", aws(*put).stderr)
