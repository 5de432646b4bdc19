"""Three encrypted regions and a stretch cluster with TLS and authentication, moto, and the proxy, all on loopback."""

import contextlib
import logging
import os
import subprocess
import threading
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import boto3
from botocore.client import BaseClient
from moto.server import ThreadedMotoServer
from proxy import MOTO_SERVICES, Proxy

HOME, OTHER, THIRD = "us-east-1", "eu-west-1", "ap-south-1"
ACCOUNT = "123456789012"  # moto's default
BASE_PORT = 17300  # below the range from which the system assigns free ports
PORTS = {HOME: BASE_PORT + 1, OTHER: BASE_PORT + 401, THIRD: BASE_PORT + 801}


@dataclass(frozen=True)
class Lab:
    directory: Path
    proxy: Proxy

    def endpoint(self, region: str = HOME) -> str:
        return f"https://127.0.0.1:{PORTS[region]}"

    def client(self, service: str, region: str = HOME) -> BaseClient:
        """A client of the region's own endpoint, whose view does not depend on forwarding."""
        url = self.proxy.url if service in MOTO_SERVICES else self.endpoint(region)
        return boto3.Session().client(service, region_name=region, endpoint_url=url)


def dyna(*arguments: str | Path) -> None:
    environment = os.environ | {"AWS_ACCESS_KEY_ID": "moto", "AWS_SECRET_ACCESS_KEY": "moto"}  # the servers inherit it
    command = [os.environ["DYNACLUSTER_CLI"], *arguments]
    subprocess.run(command, env=environment, stdout=subprocess.DEVNULL, check=True, timeout=180)


def isolate_clients(secrets: Path, proxy: Proxy) -> None:
    """Keeps this process and its children from the user's AWS settings and from other hosts."""
    for name in list(os.environ):
        if name.startswith(("AWS_", "TF_", "DYNA_", "OTEL_")) or name.upper().endswith("_PROXY"):
            del os.environ[name]
    os.environ.update(
        AWS_CONFIG_FILE=os.devnull,
        AWS_SHARED_CREDENTIALS_FILE=str(secrets / "credentials"),
        AWS_CA_BUNDLE=str(secrets / "ca.crt"),
        AWS_EC2_METADATA_DISABLED="true",
        HTTP_PROXY=proxy.url,
        HTTPS_PROXY=proxy.url,
        NO_PROXY="127.0.0.1",
    )


@contextlib.contextmanager
def start_trio(directory: Path) -> Iterator[tuple[Proxy, Path]]:
    """Another cluster, of three nodes. Yields a proxy that alternates among them, and the administrator's key."""
    base = BASE_PORT + 2000
    secrets = directory / "secrets"
    with contextlib.ExitStack() as stack:
        proxy = stack.enter_context(Proxy([base + 1, base + 2, base + 3], secrets / "ca.crt", moto_port=0))
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        stack.callback(proxy.shutdown)
        stack.callback(dyna, "lab", "down", "--dir", directory)
        dyna(*f"lab up --auth --port {base}".split(), "--dir", directory, "--server", os.environ["DYNACLUSTER_SERVER"])
        yield proxy, secrets / "credentials"


@contextlib.contextmanager
def start(directory: Path) -> Iterator[Lab]:
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    with contextlib.ExitStack() as stack:
        moto = ThreadedMotoServer("127.0.0.1", 0, verbose=False)
        moto.start()
        stack.callback(moto.stop)
        moto_port = moto.get_host_and_port()[1]

        secrets = directory / "lab" / HOME / "secrets"
        proxy = stack.enter_context(Proxy([PORTS[HOME]], secrets / "ca.crt", moto_port))
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        stack.callback(proxy.shutdown)
        isolate_clients(secrets, proxy)

        dyna("encryption", "keygen", directory / "master.key")
        settings = [
            "route-by-region",
            f"account={ACCOUNT}",
            f"master-key=file:{directory / 'master.key'}",
            "kms-keys=arn:aws:kms:*:*:key/*",
            "buckets=s3://",
            f"s3-endpoint=http://127.0.0.1:{moto_port}",
            f"kinesis-endpoint=http://127.0.0.1:{moto_port}",
            "journal-interval=1s",
        ]
        stack.callback(dyna, "lab", "down", "--dir", directory / "lab")
        dyna(
            *f"lab up --auth --regions 3 --zones 1 --strong --port {BASE_PORT}".split(),
            *("--dir", directory / "lab", "--server", os.environ["DYNACLUSTER_SERVER"]),
            *(word for setting in settings for word in ("--set", setting)),
        )
        yield Lab(directory, proxy)
