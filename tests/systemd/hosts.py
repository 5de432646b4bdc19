"""Hosts that run Debian's systemd as PID 1, in namespaces from which no route leads to another machine."""

import os
import shutil
import subprocess
from pathlib import Path

from operator_shell import eventually, shell

HERE = Path(__file__).resolve().parent
ADDRESSES = {"db1": "10.0.0.1", "db2": "10.0.0.2", "db3": "10.0.0.3", "db.example.com": "10.0.0.9"}
OPERATOR = "10.0.0.100"


class Hosts:
    """The commands ssh and scp on the PATH lead to the hosts. All hosts mount one directory at the path share."""

    def __init__(self, folder, image, share):
        self.folder, self.image, self.share, self.running, self.boots = folder, image, share, {}, 0
        for name in ("cgroup", "share", "pids"):
            (folder / name).mkdir()
        self.names = "127.0.0.1 localhost\n" + "".join(f"{address} {name}\n" for name, address in ADDRESSES.items())
        (folder / "hosts").write_text(self.names)
        shell(f"""mount -t cgroup2 none {folder}/cgroup; mount --bind {folder}/hosts /etc/hosts; ip link set lo up
                  ip link add hub address 02:00:00:00:00:01 type bridge
                  ip address add {OPERATOR}/24 dev hub; ip link set hub up""")
        own = next(line[4:] for line in Path("/proc/self/cgroup").read_text().splitlines() if line.startswith("0::/"))
        self.cgroup = folder / "cgroup" / own / folder.name
        self.cgroup.mkdir()
        os.environ.update(PATH=f"{HERE}/commands:{os.environ['PATH']}", HOST_PIDS=str(folder / "pids"))

    def boot(self, name):
        """Starts a machine on which nothing has been installed."""
        self.boots += 1
        disk, cgroup, link = self.folder / f"disk{self.boots}", self.cgroup / str(self.boots), f"v{self.boots}"
        for path in (disk / "upper/etc", disk / "work", disk / "root", cgroup):
            path.mkdir(parents=True)
        (disk / "upper/etc/hosts").write_text(self.names)
        (disk / "upper/etc/hostname").write_text(name + "\n")
        (disk / "upper/etc/resolv.conf").write_text("nameserver 127.0.0.1\n")
        process = subprocess.Popen(
            [
                "sh",
                "-c",
                f'echo $$ >{cgroup}/cgroup.procs; exec "$@"',
                "-",
                "unshare",
                "--net",
                "--pid",
                "--mount",
                "--uts",
                "--ipc",
                "--cgroup",
                "--fork",
                "--kill-child",
                HERE / "boot",
                self.image,
                disk,
                self.folder / "share",
                self.share,
            ],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        self.running[name] = (process, link)
        assert process.stdout.readline(), "the host's namespaces were not created"
        init = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().strip()
        (self.folder / "pids" / name).write_text(init)
        mac = f"02:00:00:00:01:{int(ADDRESSES[name].split('.')[3]):02}"
        shell(f"""ip link add {link} master hub up type veth peer name eth0 address {mac} netns {init}
                  nsenter -t {init} -n sh -ec 'ip link set lo up; ip link set eth0 up'
                  nsenter -t {init} -n ip address add {ADDRESSES[name]}/24 dev eth0""")
        process.stdin.write(b"\n")
        process.stdin.close()
        eventually(
            f"{name} has booted", lambda: self.run(name, "systemctl is-active multi-user.target", False) == "active"
        )

    def cut_power(self, name):
        """The link goes first, so that no connection is closed."""
        process, link = self.running.pop(name)
        shell(f"ip link delete {link}", check=False)
        process.kill()
        process.wait()

    def run(self, name, command, check=True):
        return shell(f'ssh {name} "$COMMAND"  # {command}', check, env={**os.environ, "COMMAND": command})[1].strip()

    def close(self):
        for name in list(self.running):
            self.cut_power(name)
        eventually(
            "the hosts' processes have ended", lambda: "populated 0" in (self.cgroup / "cgroup.events").read_text()
        )
        for path, _, _ in os.walk(self.cgroup, topdown=False):
            os.rmdir(path)
        shell(f"umount {self.folder}/cgroup /etc/hosts")
        shutil.rmtree(self.folder)
