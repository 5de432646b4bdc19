"""run.py PROGRAMS FORMER IMAGE SCENARIO: follows docs/how-to/production.md on hosts with systemd, under load.

PROGRAMS has the native programs, FORMER is the server to upgrade from, and IMAGE is a Debian root.
It must run as root in new network and mount namespaces.
"""

import json
import re
import subprocess
import sys
import threading
import traceback
from pathlib import Path

import boto3
from hosts import ADDRESSES, OPERATOR, Hosts
from operator_shell import enter, eventually, shell

REPOSITORY = Path(__file__).resolve().parents[2]
NODES, BALANCER = ["db1", "db2", "db3"], "db.example.com"
CONNECTION = "--endpoint db1:8001,db2:8001,db3:8001 --ca prod/ca.crt"
FORMER = "fe19441a"

# These findings are about the test's one machine, and about the Prometheus that it does not run.
OF_THE_MACHINE = {
    "shared-machine",
    "shared-disk",
    "archive-disk",
    "file-system",
    "disk-space",
    "open-files",
    "monitoring",
}


def blocks(heading):
    """The code blocks of a section of the manual."""
    section = (REPOSITORY / "docs/how-to/production.md").read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [re.sub(r"(?m)^ +", "", block).strip() for block in section.split("```")[1::2]]


def dyna(words, check=True):
    return shell(f"dyna {words} {CONNECTION}", check)


def doctor():
    report = json.loads(dyna("doctor --json", check=False)[1])
    return {one["check"] for one in report["findings"]} - OF_THE_MACHINE, {one["check"] for one in report["advice"]}


def wait_until_whole():
    def is_whole():
        code, output = dyna("status --check", check=False)
        return code == 0 and "All 3 nodes are up" in output

    eventually("all nodes have their replicas", is_whole)


def make_package(version):
    shell(f"{REPOSITORY}/deploy/release/debian {programs} dynacluster.deb {version} 2.35")


def process_of(host):
    return hosts.run(host, "systemctl show --value --property MainPID dynacluster")


def program_of(host):
    return hosts.run(host, f"readlink /proc/{process_of(host)}/exe")


class Load:
    """Clients with the SDK's default retries. Each reads what it has just written."""

    def __init__(self):
        self.failures, self.written, self.done = [], [], threading.Event()
        shell(f"until curl --silent --fail --cacert prod/ca.crt https://{BALANCER}:8000/readyz; do sleep 1; done")
        clients = [
            boto3.client(
                "dynamodb", endpoint_url=f"https://{BALANCER}:8000", verify="prod/ca.crt", region_name="us-east-1"
            )
            for _ in range(6)
        ]
        self.client = clients[0]
        dyna("table create orders --key id")
        self.threads = [threading.Thread(target=self.work, args=one, daemon=True) for one in enumerate(clients)]
        for thread in self.threads:
            thread.start()

    def work(self, number, client):
        for count in range(1_000_000):
            item = {"id": {"S": f"{number}-{count}"}}
            try:
                client.put_item(TableName="orders", Item=item)
                self.written.append(item["id"]["S"])
                assert client.get_item(TableName="orders", Key=item, ConsistentRead=True).get("Item") == item
            except Exception as error:  # noqa: BLE001 (any failure is the result)
                self.failures.append(repr(error))
            if self.done.wait(0.05):
                return

    def check(self, step):
        before = len(self.written)
        eventually("the load goes on", lambda: self.failures or len(self.written) > before + 100)
        print(f"== {step}: {len(self.written)} writes, {len(self.failures)} failures", flush=True)
        assert not self.failures, self.failures[:5]

    def finish(self):
        self.done.set()
        for thread in self.threads:
            thread.join()
        assert not self.failures, self.failures[:5]
        pages = self.client.get_paginator("scan").paginate(TableName="orders", ConsistentRead=True)
        assert set(self.written) <= {item["id"]["S"] for page in pages for item in page["Items"]}


def check_unit(host):
    rating = hosts.run(host, "systemd-analyze security dynacluster | tail -n 1")
    assert float(re.search(r": (\d+\.\d)", rating)[1]) <= 2.0
    assert not re.search(r"(?m)^Exec\w+=[-@:]*[+!]", hosts.run(host, "systemctl cat dynacluster"))
    assert hosts.run(host, "cd /; runuser -u dynacluster -- find /etc/dynacluster -writable -o -user dynacluster") == ""
    assert program_of(host) == "/usr/lib/dynacluster/dynacluster"
    hosts.run(host, "dyna --version")


def check_blocked_start():
    """An invalid variable is found before a restart, and the warning reaches the journal as one."""
    hosts.run("db2", "echo DYNA_STOP_DELAY=soon >/etc/dynacluster/environment")
    assert "next-start" in doctor()[0]
    assert re.search(r"Do not restart node \d \(db2\)", dyna("status")[1])
    warnings = hosts.run("db2", "journalctl --unit dynacluster --priority warning..warning --output cat")
    assert "NextStartBlocked" in [json.loads(line)["event"] for line in warnings.splitlines()]
    assert '"Information"' not in warnings
    hosts.run("db2", "rm /etc/dynacluster/environment")


def life_cycle():
    init, nodes, balancer, check = blocks("Create the cluster")
    commands = dict(zip(NODES, nodes.split("\n\n"), strict=True))
    assert all(len(one.splitlines()) <= 3 and not re.search("[;&|]", one) for one in commands.values())
    shell(init)
    shell("\n".join(commands["db3"].splitlines()[:2]))
    assert (
        hosts.run("db3", "systemctl is-active dynacluster; systemctl is-enabled dynacluster", False)
        == "inactive\ndisabled"
    )
    shell("scp -r prod/nodes/db2 db3:")
    assert "This machine is db3" in hosts.run("db3", "! sh db2/install.sh")
    hosts.run("db3", "mkdir -p /var/lib/dynacluster/groups/0")
    assert "not of this cluster" in hosts.run("db3", "! sh db3/install.sh && rm -r /var/lib/dynacluster")
    shell(nodes)
    shell(balancer)
    wait_until_whole()
    assert "Checked 3 nodes" in shell(check, check=False)[1]
    check_unit("db1")
    assert "root" not in hosts.run(BALANCER, "ps -o user= -p $(pgrep -d, -f dynacluster-haproxy/haproxy[.]cfg)")
    load = Load()
    load.client.create_backup(TableName="orders", BackupName="audited")
    assert any(
        f'"sourceIPAddress":"{OPERATOR}"' in hosts.run(host, "grep -rh CreateBackup /var/lib/dynacluster/audit*", False)
        for host in NODES
    )
    check_blocked_start()

    install, rounds = blocks("Renew the certificate or replace the CA")
    old_authority = Path("prod/ca.crt").read_text()
    shell("cp -r prod/nodes/db2 stale")
    for command in rounds.splitlines():
        shell(command)
        shell(install)
        assert not doctor()[0] & {"next-start", "certificate-authorities"}
        shell(f"curl --silent --fail --cacert prod/ca.crt https://{BALANCER}:8000/readyz")
        load.check(command)
    shell("scp -r stale db2:")
    assert "were not changed" in hosts.run("db2", "! sh stale/install.sh")
    assert all(
        hosts.run(host, "cat /etc/dynacluster/certs/ca.crt") + "\n" == Path("prod/ca.crt").read_text() != old_authority
        for host in NODES
    )

    make_package("1.0.0")
    for host in NODES:
        copy, upgrade, restart = blocks("Restart or upgrade")[0].replace("db1", host).splitlines()
        before = process_of(host)
        assert "over (1.0.0~rc.1)" in shell(f"{copy}\n{upgrade}")[1]
        assert process_of(host) == before
        shell(restart)
        wait_until_whole()
        load.check(f"upgrade of {host}")

    hosts.cut_power("db1")
    load.check("loss of db1")
    hosts.boot("db1")
    shell(commands["db1"].replace(" --new-cluster", ""))
    wait_until_whole()
    load.check("replacement of db1")
    load.finish()
    eventually("the doctor finds nothing", lambda: not doctor()[0])
    dyna("status")
    assert "is UP" in hosts.run(BALANCER, "journalctl --unit dynacluster-haproxy | grep Server")

    hosts.run("db3", "apt-get purge -y dynacluster")
    hosts.run(
        "db3", "! pgrep -x dynacluster && test -s /etc/dynacluster/master.key && test -d /var/lib/dynacluster/raftlog"
    )
    shell(commands["db3"])
    hosts.run("db3", "systemctl is-enabled dynacluster")
    wait_until_whole()


def move():
    """From the former version's archive, with directories that the unit protects, and HAProxy under Debian's unit."""
    shell(
        f"dyna cluster init prod --hosts db1,db2,db3 --zones a,b,c --archive {hosts.share} --load-balancer {BALANCER} "
        "--node-data /home/data"
    )

    def write_former(path, **values):
        template = f"{FORMER}:src/DynaCluster.Cli/Setup/Templates/{Path(path).name}"
        text = subprocess.check_output(["git", "-C", REPOSITORY, "show", template], text=True)
        Path(path).write_text(re.sub("@([A-Z_]+)@", lambda name: values[name[1]], text))

    archived = "/opt/dynacluster/dynacluster"
    shell(f"mkdir dynacluster; cp {former} {former.parent}/*.so {programs}/dyna dynacluster")
    for host in NODES:
        for name in ("install.sh", "dynacluster.service"):
            write_former(
                f"prod/nodes/{host}/{name}",
                HOST=host,
                DATA="/home/data",
                BINARY=archived,
                BINARY_DEFAULT=archived,
                SHARED=hosts.share,
            )
        shell(f"scp -r prod/nodes/{host} dynacluster {host}:")
        hosts.run(
            host, f"mv dynacluster /opt && sh {host}/install.sh --remove-copy{' --new-cluster' * (host == 'db1')}"
        )
    shell(f"scp -r prod/haproxy {BALANCER}:")
    hosts.run(BALANCER, "cp haproxy/ca.crt haproxy/haproxy.cfg /etc/haproxy && systemctl reload haproxy")
    wait_until_whole()
    load = Load()
    assert "haproxy" in hosts.run(BALANCER, "ps -o user= -p $(pgrep -nx haproxy)")
    Path("deny.json").write_text(
        json.dumps(
            {
                "Version": "2012-10-17",
                "Statement": [
                    {
                        "Effect": "Deny",
                        "Action": "*",
                        "Resource": "*",
                        "Condition": {"IpAddress": {"aws:SourceIp": "192.0.2.0/24"}},
                    }
                ],
            }
        )
    )
    dyna("users create app --inline deny=deny.json")

    update, steps = blocks("Move to the package")
    shell(update)

    # One host first takes the current archive and script, without the package.
    shell(f"cp {programs}/{{dynacluster,*.so}} dynacluster; scp -r dynacluster prod/nodes/db3 db3:")
    hosts.run("db3", "mv dynacluster/* /opt/dynacluster && sh db3/install.sh --remove-copy")
    hosts.run("db3", "systemctl restart dynacluster && dyna --version")
    wait_until_whole()
    for host in NODES:
        assert program_of(host) == archived
        *preparation, restart = steps.replace("db1", host).splitlines()
        before = process_of(host)
        shell("\n".join(preparation))
        assert process_of(host) == before
        shell(restart)
        hosts.run(host, "rm -r /opt/dynacluster && systemctl is-enabled dynacluster")
        hosts.run(host, "test ! -e /etc/systemd/system/dynacluster.service && test ! -L /usr/local/bin/dyna")
        wait_until_whole()
        check_unit(host)
        load.check(f"move of {host}")
    eventually(
        "the doctor names HAProxy", lambda: f"A load balancer at {ADDRESSES[BALANCER]}" in dyna("doctor", False)[1]
    )
    backup = load.client.create_backup(TableName="orders", BackupName="after")["BackupDetails"]["BackupArn"]
    eventually(
        "the backup is in the archive",
        lambda: (
            load.client.describe_backup(BackupArn=backup)["BackupDescription"]["BackupDetails"]["BackupStatus"]
            == "AVAILABLE"
        ),
    )
    load.finish()


(programs, former, image), scenario = [Path(path).resolve() for path in sys.argv[1:4]], sys.argv[4]
folder = enter("systemd", programs, credentials="prod/secrets/admin.credentials")
hosts = Hosts(folder, image, {"life_cycle": "/mnt/backups", "move": "/usr/local/backups"}[scenario])
try:
    for name in ADDRESSES:
        hosts.boot(name)
    make_package("1.0.0-rc.1")
    {"life_cycle": life_cycle, "move": move}[scenario]()
except AssertionError:
    for name in hosts.running:
        hosts.run(name, "journalctl --no-pager --lines 30 | cut -c -400", False)
    traceback.print_exc()
    sys.exit(f"{scenario} failed")
finally:
    hosts.close()
print(f"{scenario} passed")
