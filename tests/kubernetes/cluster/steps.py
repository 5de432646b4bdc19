"""What an operator does with docs/how-to/kubernetes.md, in the order of STEPS. Each step leaves six healthy pods,
or three after the restore."""

import collections
import json
import re
import textwrap
import time
from pathlib import Path

import boto3
from botocore.config import Config
from kube import HERE, HUB, ZONES, apply
from load import TABLE, Load
from operator_shell import eventually, shell

REPOSITORY = HERE.parents[2]
FORMER = "fe19441a"
OVERLAY = Path("deploy/kubernetes/own/kustomization.yaml")

# These findings are about the one kernel that all machines share, and about the Prometheus that the test does not run.
OF_THE_MACHINE = {"shared-machine", "open-files", "monitoring"}


def blocks(heading):
    """The code blocks of a section of the guide."""
    section = (REPOSITORY / "docs/how-to/kubernetes.md").read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [textwrap.dedent(block.split("\n", 1)[1]).strip() for block in section.split("```")[1::2]]


def pods():
    """The machine of each pod; None for one that is not scheduled."""
    listed = json.loads(shell("kubectl -n db get pods -o json", quiet=True)[1])["items"]
    return {pod["metadata"]["name"]: pod["spec"].get("nodeName") for pod in listed}


def pods_on(machine):
    return sorted(pod for pod, where in pods().items() if where == machine)


def dyna(words, check=True):
    """Runs in a pod whose machine the test does not stop, if there is one."""
    return shell(f"kubectl -n db exec {(pods_on('m4') or ['dynacluster-0'])[0]} -- dyna {words}", check, True)[1]


def doctor():
    report = json.JSONDecoder().raw_decode(dyna("doctor --json", check=False))[0]
    return {one["check"] for one in report["findings"]} - OF_THE_MACHINE, {one["check"] for one in report["advice"]}


def node_of(pod):
    return str(
        next(
            node["id"]
            for node in json.loads(dyna("status --json"))["nodes"]
            if node["state"] == "active" and node["host"].startswith(pod + ".")
        )
    )


def wait_until_whole(count):
    shell("kubectl -n db rollout status statefulset/dynacluster --timeout 240s")
    whole = f"All {count} nodes are up: each group has 3 replicas"
    eventually("all nodes have their replicas", lambda: whole in dyna("status --check", check=False))


def wait_for(pod, seconds):
    shell(f"kubectl -n db wait --for=create pod/{pod}")
    shell(f"kubectl -n db wait --for=condition=Ready pod/{pod} --timeout {seconds}s")


def recreate(pod):
    """The pod must return to its volume."""
    shell(f"kubectl -n db delete pod {pod}")
    wait_for(pod, 90)


def write_overlay(tag="0.1.0", count=6):
    text = blocks("The recommended deployment")[0].replace("0.1.0", f'"{tag}"').replace("count: 6", f"count: {count}")
    variable = {"name": "AWS_EC2_METADATA_DISABLED", "value": "true"}
    patch = json.dumps([{"op": "add", "path": "/spec/template/spec/containers/0/env/-", "value": variable}])
    OVERLAY.parent.mkdir(exist_ok=True)
    OVERLAY.write_text(f"{text}\npatches: [{{ target: {{ kind: StatefulSet }}, patch: '{patch}' }}]\n")


def roll_out(count=6):
    write_overlay(count=count)
    shell(blocks("The recommended deployment")[1])
    wait_until_whole(count)


def replace(pod):
    shell(f"kubectl -n db exec {pod} -- dyna node drain {node_of(pod)}")
    shell(blocks("Replace a pod")[0].replace("dynacluster-2", pod))
    wait_for(pod, 180)


def find_service():
    address = shell("kubectl -n db get service dynacluster -o jsonpath={.spec.clusterIP}", quiet=True)[1]
    Path("/etc/hosts").write_text(f"127.0.0.1 localhost\n{address} dynacluster.db\n")  # run.py has mounted its own


def deploy(test):
    s3 = boto3.client("s3", endpoint_url=f"http://{HUB}:9000", aws_access_key_id="KEY", aws_secret_access_key="SECRET")
    s3.create_bucket(Bucket="archive")
    shell(f"git -C {REPOSITORY} archive {FORMER} deploy/kubernetes | tar -x")
    shell("kubectl create namespace db; kubectl label namespace db pod-security.kubernetes.io/enforce=restricted")
    for heading in ("TLS and keys", "Backups", "Encryption"):
        secrets = blocks(heading)[0].split("kubectl -n db apply")[0]
        shell(secrets.replace("BUCKET/PREFIX", "archive/main").replace("https://s3.example.com", f"http://{HUB}:9000"))
    write_overlay(tag=FORMER)
    shell(blocks("The recommended deployment")[1])
    wait_until_whole(6)
    shell(blocks("TLS and keys")[0].splitlines()[-1])
    eventually("the archive is usable", lambda: shell(blocks("Backups")[0].splitlines()[-1], check=False)[0] == 0)
    dyna(f"table create {TABLE} --key pk")
    find_service()
    test.load = Load(eval(blocks("Deploy")[-1], {"Config": Config}))
    test.load.start()
    test.load.wait_for_service()


def upgrade(test):
    volumes, begun = "kubectl -n db get pvc -o custom-columns=:metadata.name,:spec.volumeName", time.time()
    before = shell(volumes)
    shell(f"cp -r {REPOSITORY}/deploy/kubernetes deploy")
    roll_out()
    assert shell(volumes) == before
    assert not test.load.failures(begun)
    eventually("the doctor finds nothing", lambda: not doctor()[0])


def zone_down(test):
    test.kubernetes.cut_power("m2")
    shell(f"kubectl -n db delete pod --wait=false {' '.join(pods_on('m2'))}")  # as Kubernetes does after five minutes
    recreate(pods_on("m3")[0])
    test.load.wait_for_service(["m1", "m3", "m4"])
    test.kubernetes.boot("m2")
    wait_until_whole(6)


def fourth_zone(_):
    apply(
        {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "d", "labels": {"topology.kubernetes.io/zone": "d"}}}
    )
    recreate(pods_on("m3")[0])
    shell("kubectl delete node d")
    wait_until_whole(6)


def node_port_lost(test):
    begun = time.time()
    shell(
        "ip netns exec m2 nft -f -",
        input="""table ip cut {
        chain f { type filter hook forward priority -5; tcp dport 8002 drop; tcp sport 8002 drop; }
    }\n""",
    )
    test.load.wait_for_service()
    eventually("30 s have passed", lambda: time.time() > begun + 30)
    test.load.wait_for_service()
    slow = [
        one.ended - begun
        for one in test.load.attempts
        if one.ended > begun and (one.error or one.ended - one.begun > 3)
    ]
    assert slow, "no client was affected"
    print(f"the last slow or failed request ended after {max(slow):.0f} s", flush=True)
    assert max(slow) <= 30
    shell("ip netns exec m2 nft delete table ip cut")
    wait_until_whole(6)


def dead_machine(test):
    lost = pods_on("m1")
    assert lost, "m1 has no pod"
    test.kubernetes.cut_power("m1")
    test.load.wait_for_service(["m2", "m3", "m4"])
    shell("kubectl cordon m1")
    for pod in lost:
        shell(blocks("Replace a pod")[1].replace("dynacluster-2", pod))
    eventually("the pods are elsewhere", lambda: all(pods().get(pod) not in (None, "m1") for pod in lost))
    wait_until_whole(6)
    test.kubernetes.boot("m1")
    shell("kubectl uncordon m1; kubectl wait --for=condition=Ready node/m1 --timeout 120s")


def zone_sizes():
    """The zones and their numbers of pods, the largest first."""
    return collections.Counter(ZONES[machine] for machine in pods().values()).most_common()


def pod_of_largest_zone():
    return max(pod for pod, machine in pods().items() if ZONES[machine] == zone_sizes()[0][0])


def even_the_zones(count):
    cordon, uncordon = blocks("Even the zones")
    for _ in range(3):
        if "uneven-zones" not in doctor()[1]:
            break
        smallest = zone_sizes()[-1][0]
        shell(cordon.replace("ZONE", smallest))
        replace(pod_of_largest_zone())
        shell(uncordon.replace("ZONE", smallest))
        wait_until_whole(count)
    assert [size for _, size in zone_sizes()] == [count // 3] * 3


def grow_and_shrink(test):
    # A pod of zone b moves to another zone, so that the first six pods are uneven.
    test.load.wait_for_service()
    begun = time.time()
    shell("kubectl cordon m2")
    replace(pods_on("m2")[0])
    shell("kubectl uncordon m2")
    roll_out(9)
    even_the_zones(9)

    drain, remove, _ = blocks("Shrink")
    for last in (8, 7, 6):
        shell(drain.replace("ID", node_of(f"dynacluster-{last}")))
        shell(remove.replace("3", str(last)))
    roll_out(6)
    assert "uneven-zones" in doctor()[1]
    recreate(pod_of_largest_zone())
    wait_until_whole(6)
    even_the_zones(6)
    assert not test.load.failures(begun)


def restore(test):
    test.load.check()
    archived = time.time()
    eventually(
        "the archive has the writes",
        lambda: (
            archived
            < test.load.call(lambda client: client.describe_continuous_backups(TableName=TABLE))[
                "ContinuousBackupsDescription"
            ]["PointInTimeRecoveryDescription"]["LatestRestorableDateTime"].timestamp()
        ),
        seconds=400,
    )
    test.load.stop()
    shell("kubectl -n db delete statefulset dynacluster --cascade=foreground; kubectl -n db delete pvc --all")

    # The new cluster first has machines in only two zones.
    shell("kubectl cordon m1 m3")
    write_overlay(count=3)
    shell(blocks("The recommended deployment")[1].splitlines()[0])
    eventually("the cluster has formed", lambda: "All 3 nodes are up" in dyna("status --check", False))
    assert "zones" in doctor()[0]
    assert shell("kubectl -n db rollout status statefulset/dynacluster --timeout 20s", check=False)[0] != 0
    slices = "kubectl -n db get endpointslices -l kubernetes.io/service-name=dynacluster"
    assert shell(slices + " -o jsonpath={..conditions.ready}")[1].split() == ["false"] * 3
    shell("kubectl uncordon m1 m3")
    shell("kubectl -n db delete statefulset dynacluster --cascade=foreground; kubectl -n db delete pvc --all")
    roll_out(3)

    listing, restoring = blocks("Restore into a new cluster")[0].splitlines()
    lost = next(part for part in shell(listing)[1].split("Cluster ") if f"\n{TABLE} " in part).split()[0]
    shell(restoring.replace("ID", lost))
    test.load.check(before=archived)
    test.load.attempts = [one for one in test.load.attempts if one.ended < archived]
    test.load.start()
    eventually("the doctor finds nothing", lambda: not doctor()[0])


def rotate_twice(test):
    state = "kubectl -n db get statefulset dynacluster -o jsonpath={.spec.template.spec}"
    before, begun = shell(state, quiet=True), time.time()
    add, swap, status, drop = blocks("Encryption")[1:]

    def is_retired():
        said = shell(status, quiet=True)[1]
        for command in re.findall(r"`dyna (backup take-over \S+)`", said):
            dyna(command + " --yes")
        return "Nothing needs the master key" in said

    for _ in range(2):
        old = Path("master.key").read_text()
        shell(add)
        shell(f"{add.splitlines()[0]}\n{swap}")
        eventually("nothing needs the old key", is_retired)
        shell(f"{add.splitlines()[0]}\n{drop}")
        stored = json.loads(shell("kubectl -n db get secret dynacluster-master-key -o json", quiet=True)[1])["data"]
        assert list(stored) == ["current"] and Path("master.key").read_text() != old
        assert shell(state, quiet=True) == before
    recreate("dynacluster-1")
    assert not test.load.failures(begun)


STEPS = [deploy, upgrade, zone_down, fourth_zone, node_port_lost, dead_machine, grow_and_shrink, restore, rotate_twice]
