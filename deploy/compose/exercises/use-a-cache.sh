#!/usr/bin/env bash
# Adds a cache tier. Repeated reads are free, and they show writes that went through other nodes.
# shellcheck source=deploy/compose/exercises/lab.sh
. "$(dirname "$0")/lab.sh"

# is_hit TITLE: succeeds if a read through the cache tier returns this title and consumes no capacity.
is_hit() {
  db us-cache get-item --table-name songs --key '{"artist": {"S": "Ella"}}' --return-consumed-capacity TOTAL \
    --query '[Item.title.S, ConsumedCapacity.CapacityUnits]' --output text | grep -Ex "$1	0(\.0)?"
}

table us-a
put us-a Ella Summertime

say "Add a node without data, which has a cache. A repeated read consumes 0 units."
run docker compose -f compose.yaml -f compose.cache.yaml up --detach --wait --no-deps us-cache
eventually is_hit Summertime

say "Write through another node. The cache follows."
put us-b Ella Misty
eventually is_hit Misty

say "To remove the lab now, run: docker compose -f compose.yaml -f compose.cache.yaml down --volumes"
