"""The fixtures dynacluster and dynacluster_server, which pytest finds through the wheel's entry point."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import pytest

from . import Database, start

_DATABASE = pytest.StashKey[Database]()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("dynacluster_seed", "Files or directories with the tables and items for each test.", type="paths")
    parser.addini("dynacluster_region", "The region of the DynaCluster server.", default="us-east-1")
    parser.addini("dynacluster_args", "Further options of the DynaCluster server.", type="args")
    parser.addini("dynacluster_early", "Start DynaCluster before the tests are imported.", type="bool", default=False)
    parser.addini("dynacluster_keep_tables", "Reset only the items before each test.", type="bool", default=False)


def _database_of(config: pytest.Config, tables: Sequence[Mapping[str, object]] = ()) -> Database:
    if tables and _DATABASE in config.stash:
        raise pytest.UsageError("dynacluster_early starts the server before fixtures run. Use dynacluster_seed.")
    if _DATABASE not in config.stash:
        seed, region, args = (config.getini(f"dynacluster_{name}") for name in ("seed", "region", "args"))
        config.stash[_DATABASE] = start(seed=seed, tables=tables, region=region, args=args)
        config.add_cleanup(config.stash[_DATABASE].stop)
    return config.stash[_DATABASE]


def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    if early_config.getini("dynacluster_early"):
        try:
            database = _database_of(early_config)
        except RuntimeError as error:
            raise pytest.UsageError(str(error)) from None
        patch = pytest.MonkeyPatch()
        early_config.add_cleanup(patch.undo)
        for name, value in database.env.items():
            patch.setenv(name, value)


@pytest.fixture(scope="session")
def dynacluster_tables() -> Sequence[Mapping[str, object]]:
    """Override this in conftest.py to add tables to the seed, as CreateTable requests."""
    return ()


@pytest.fixture(scope="session")
def dynacluster_server(pytestconfig: pytest.Config, dynacluster_tables: Sequence[Mapping[str, object]]) -> Database:
    """One database for the whole session."""
    return _database_of(pytestconfig, dynacluster_tables)


@pytest.fixture
def dynacluster(dynacluster_server: Database, monkeypatch: pytest.MonkeyPatch, pytestconfig: pytest.Config) -> Database:
    """The session's database after a reset, with the AWS environment variables pointing at it."""
    dynacluster_server.reset(keep_tables=pytestconfig.getini("dynacluster_keep_tables"))
    for name, value in dynacluster_server.env.items():
        monkeypatch.setenv(name, value)
    return dynacluster_server
