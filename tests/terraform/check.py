"""The cases of tests/terraform/run. They share one lab and run in parallel."""

import re
import shutil
import signal
import sys
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from lab import HOME, OTHER, THIRD, Lab, start, start_trio
from tofu import Workspace

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]


def today(lab: Lab) -> None:
    tofu = workspace(lab, "today", lab.endpoint())
    tofu.apply()
    tofu.expect_empty_plan()

    tofu.variables["round"] = "2"
    tofu.apply()
    tofu.expect_empty_plan()
    orders = lab.client("dynamodb").describe_table(TableName="orders-today")["Table"]
    assert {index["IndexName"] for index in orders["GlobalSecondaryIndexes"]} == {"by-customer", "by-sku"}, orders

    tofu.reimport("aws_dynamodb_table_item.")
    tofu.destroy()


def everything(lab: Lab) -> None:
    lab.client("s3").create_bucket(Bucket="files")
    tofu = workspace(lab, "everything", lab.proxy.url)
    tofu.apply()
    lab.client("dynamodb").put_item(TableName="orders-everything", Item={"pk": {"S": "for-kinesis"}})
    tofu.expect_empty_plan()
    assert regions_with_recovery(lab, "global-everything") == [OTHER]
    assert regions_with_recovery(lab, "primary-everything") == []
    assert lab.client("dynamodb").scan(TableName="imported-everything")["Count"] == 1
    assert lab.client("s3").list_objects_v2(Bucket="files", Prefix="out/")["KeyCount"] > 0
    assert b"for-kinesis" in first_record(lab, "changes-everything")

    tofu.variables["round"] = "2"
    tofu.apply()
    tofu.expect_empty_plan()
    assert regions_with_recovery(lab, "primary-everything") == [OTHER]
    other = lab.client("dynamodb", OTHER)
    replica = other.describe_table(TableName="global-everything")["Table"]["TableArn"]
    assert {"Key": "team", "Value": "b"} in other.list_tags_of_resource(ResourceArn=replica)["Tags"]

    # The first three are moto's, and the provider cannot import a scheduled action.
    excluded = ("aws_kms_", "aws_kinesis_", "aws_s3_", "aws_appautoscaling_scheduled_action.")
    # propagate_tags and the formatting of the policy exist only in the configuration.
    tofu.reimport(*excluded, updated=("aws_dynamodb_table.global", "aws_dynamodb_resource_policy.orders"))
    tofu.expect_empty_plan()
    tofu.destroy()


def strong(lab: Lab) -> None:
    tofu = workspace(lab, "strong", lab.endpoint())
    tofu.apply()
    tofu.expect_empty_plan()
    for table, region in ("three-strong", THIRD), ("witnessed-strong", OTHER):
        lab.client("dynamodb").put_item(TableName=table, Item={"pk": {"S": "a"}})
        assert lab.client("dynamodb", region).scan(TableName=table, ConsistentRead=True)["Count"] == 1
    assert regions_with_recovery(lab, "three-strong") == [OTHER]
    tofu.destroy()


def identities(lab: Lab) -> None:
    with start_trio(lab.directory / "trio") as (proxy, credentials):
        tofu = workspace(lab, "identities", proxy.url)
        tofu.environment["AWS_SHARED_CREDENTIALS_FILE"] = str(credentials)
        tofu.apply()
        tofu.expect_empty_plan()
        tofu.variables["round"] = "2"
        tofu.apply()
        tofu.expect_empty_plan()
        # The provider cannot import the first. The force_ settings of the others exist only in the configuration.
        tofu.reimport("aws_iam_policy_attachment.", updated=("aws_iam_role.orders", "aws_iam_user.app"))
        tofu.expect_empty_plan()
        tofu.destroy()
        assert not proxy.faults, proxy.faults


def manual(lab: Lab) -> None:
    """The configuration of the how-to page, without the proxy and moto."""
    blocks = re.findall(r"```hcl\n(.*?)```", (ROOT / "docs/how-to/terraform.md").read_text(), re.DOTALL)
    tofu = Workspace(lab.directory / "manual", "".join(blocks), endpoint=lab.endpoint())
    tofu.apply()
    tofu.expect_empty_plan()
    assert regions_with_recovery(lab, "sessions") == [OTHER]
    assert lab.client("iam").list_role_policies(RoleName="orders")["PolicyNames"] == ["orders"]
    tofu.destroy()


def nothing_remains(lab: Lab) -> None:
    for region in HOME, OTHER, THIRD:
        tables = lab.client("dynamodb", region).list_tables()["TableNames"]
        assert not tables, f"{region} still has {tables}"


def workspace(lab: Lab, name: str, endpoint: str) -> Workspace:
    configuration = (HERE / "provider.tf").read_text() + (HERE / name / "main.tf").read_text()
    return Workspace(lab.directory / name, configuration, id=name, endpoint=endpoint)


def regions_with_recovery(lab: Lab, table: str) -> list[str]:
    def status(region: str) -> str:
        response = lab.client("dynamodb", region).describe_continuous_backups(TableName=table)
        return response["ContinuousBackupsDescription"]["PointInTimeRecoveryDescription"]["PointInTimeRecoveryStatus"]

    return [region for region in (HOME, OTHER) if status(region) == "ENABLED"]


def first_record(lab: Lab, stream: str) -> bytes:
    kinesis = lab.client("kinesis")
    shard = kinesis.list_shards(StreamName=stream)["Shards"][0]["ShardId"]
    position = kinesis.get_shard_iterator(StreamName=stream, ShardId=shard, ShardIteratorType="TRIM_HORIZON")
    for _ in range(300):
        if records := kinesis.get_records(ShardIterator=position["ShardIterator"])["Records"]:
            return records[0]["Data"]
        time.sleep(0.2)
    raise AssertionError(f"{stream} received no record")


def main(names: list[str]) -> int:
    cases = {case.__name__: case for case in (everything, today, manual, strong, identities)}
    if not set(names) <= cases.keys():
        sys.exit(f"usage: tests/terraform/run [{' | '.join(cases)}]...")

    signal.signal(signal.SIGTERM, signal.default_int_handler)  # the lab's servers would outlive this process
    directory = ROOT / "artifacts/terraform"
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True)
    with ThreadPoolExecutor() as pool, start(directory) as lab:
        runs = [pool.submit(cases[name], lab) for name in dict.fromkeys(names or cases)]
        failures = [error for run in runs if (error := run.exception())]
        for error in failures:
            traceback.print_exception(error)
        assert not lab.proxy.faults, lab.proxy.faults
        if not failures:
            nothing_remains(lab)
    print(f"{len(runs) - len(failures)} passed, {len(failures)} failed. The logs are in {directory}.")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
