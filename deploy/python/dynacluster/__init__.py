"""A temporary DynamoDB-compatible database for tests."""

from ._database import ClientConfig, Database, start

__all__ = ["ClientConfig", "Database", "start"]
