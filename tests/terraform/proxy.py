"""One endpoint for DynaCluster and the services that moto stands in for. It routes by service, never by region."""

import http.client
import http.server
import itertools
import re
import ssl
from pathlib import Path

MOTO_SERVICES = {"kms", "kinesis", "s3"}


class Proxy(http.server.ThreadingHTTPServer):
    """Passes requests on unchanged, so that their signatures stay valid. Each goes to the next node.

    It is also the HTTP proxy of all clients, and in that role rejects and records every request for another host.
    """

    request_queue_size = 256

    def __init__(self, lab_ports: list[int], authority: Path, moto_port: int) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.lab_ports, self.authority, self.moto_port = itertools.cycle(lab_ports), authority, moto_port
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.faults: list[str] = []

    def connect(self, service: str) -> http.client.HTTPConnection:
        if service in MOTO_SERVICES:
            return http.client.HTTPConnection("127.0.0.1", self.moto_port, timeout=60)
        tls = ssl.create_default_context(cafile=self.authority)
        return http.client.HTTPSConnection("127.0.0.1", next(self.lab_ports), timeout=60, context=tls)


class Handler(http.server.BaseHTTPRequestHandler):
    server: Proxy
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def forward(self) -> None:
        if not self.path.startswith("/"):
            self.server.faults.append(f"a client tried to reach {self.path}")
            self.send_error(403)
            return

        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        scope = re.search(r"Credential=[^/]*/\d+/[^/]+/([^/]+)/", self.headers.get("Authorization", ""))
        upstream = self.server.connect(scope[1] if scope else "")
        try:
            upstream.request(self.command, self.path, body, dict(self.headers))
            response = upstream.getresponse()
            data = response.read()
        finally:
            upstream.close()

        if response.status == 500:  # the provider would hide it by retrying
            self.server.faults.append(f"{self.headers.get('X-Amz-Target', self.path)} returned {data[:500]!r}")
        self.send_response_only(response.status)
        for name, value in response.getheaders():
            if name.lower() not in ("content-length", "transfer-encoding", "connection"):
                self.send_header(name, value)
        self.send_header("Content-Length", response.getheader("Content-Length", str(len(data))))
        self.end_headers()
        self.wfile.write(data)

    do_CONNECT = do_DELETE = do_GET = do_HEAD = do_POST = do_PUT = forward
