"""The fixtures dynacluster and dynacluster_server, which pytest finds through the wheel's entry point."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from . import Database, start


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("dynacluster_seed", "Files or directories with the tables and items for each test.", type="paths")
    parser.addini("dynacluster_region", "The region of the DynaCluster server.", default="us-east-1")
    parser.addini("dynacluster_args", "Further options of the DynaCluster server.", type="args")


@pytest.fixture(scope="session")
def dynacluster_server(pytestconfig: pytest.Config) -> Iterator[Database]:
    """One database for the whole session."""
    setting = pytestconfig.getini
    with start(
        seed=setting("dynacluster_seed"), region=setting("dynacluster_region"), args=setting("dynacluster_args")
    ) as database:
        yield database


@pytest.fixture
def dynacluster(dynacluster_server: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    """The session's database after a reset, with the AWS environment variables pointing at it."""
    dynacluster_server.reset()
    for name, value in dynacluster_server.env.items():
        monkeypatch.setenv(name, value)
    return dynacluster_server
