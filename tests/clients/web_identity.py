"""Reads the table orders with a web identity from the environment, before and after boto3 renews its credentials."""

from datetime import UTC, datetime, timedelta

import boto3
from botocore.credentials import CachedCredentialFetcher

CachedCredentialFetcher.DEFAULT_EXPIRY_WINDOW_SECONDS = 3600  # a second cache, which must not outlast the first
session = boto3.Session()
client, credentials = session.client("dynamodb"), session.get_credentials()
counts, keys = set(), set()
for _ in range(2):
    counts.add(client.scan(TableName="orders", ConsistentRead=True)["Count"])
    keys.add(credentials.access_key)
    credentials._expiry_time = datetime.now(UTC) + timedelta(minutes=1)  # as if 59 minutes had passed
print(*counts, f"item with each of {len(keys)} sessions")
