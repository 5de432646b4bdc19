"""Neither package leaves a server or its data behind when the test run is killed."""

import os
import select
import subprocess

import pytest

HOLDERS = {
    "python": ["python3", "-uc", "import dynacluster, signal; print(dynacluster.start().endpoint); signal.pause()"],
    "node": ["node", "-e", "require('dynacluster').start().then(db => console.log(db.endpoint)); process.stdin.read()"],
    "npx": ["../node/node_modules/.bin/dynacluster", "--ephemeral"],
}


@pytest.mark.parametrize("name", HOLDERS)
def test_the_server_ends_with_a_killed_test_run(name, tmp_path):
    env = os.environ | {"TMPDIR": str(tmp_path)}
    with subprocess.Popen(HOLDERS[name], cwd="../node", env=env, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as run:
        assert b"http://127.0.0.1:" in run.stdout.readline()
        [data] = tmp_path.glob("dynacluster-ephemeral-*")
        server = os.pidfd_open(int(data.name.split("-")[2]))
        run.kill()
        assert select.select([server], [], [], 60)[0] == [server]
    assert not data.exists()
