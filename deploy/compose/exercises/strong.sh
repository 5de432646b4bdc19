#!/usr/bin/env bash
# Starts a new lab with three regions and a stretch cluster, makes a table strongly consistent, and cuts off the
# leader's region. The other two regions continue. It deletes the lab at the end, so no other lab may be running.
# shellcheck source=/dev/null
. "$(dirname "$0")/lab.sh"
export COMPOSE_FILE=compose.yaml:compose.strong.yaml

if [ -n "$(docker volume ls --quiet --filter label=com.docker.compose.project=dynacluster)" ]; then
  echo "A lab exists. Delete it with 'docker compose down --volumes', and run this exercise again." >&2
  exit 1
fi
trap 'docker compose down --volumes --timeout 1' EXIT

say "Start the lab, and connect its four clusters."
run docker compose up --detach --wait
run docker compose exec us-a dyna region add eu-west-1 --endpoints eu-a:8001,eu-b:8001,eu-c:8001
run docker compose exec us-a dyna region add ap-south-1 --endpoints 10.193.0.11:8001
run docker compose exec us-a dyna region add stretch --endpoints 10.191.0.21:8001,10.192.0.21:8001,10.193.0.21:8001

say "Make the table strongly consistent."
table us-a
until_active us-a
db us-a update-table --table-name songs --multi-region-consistency STRONG \
  --replica-updates 'Create={RegionName=eu-west-1}' 'Create={RegionName=ap-south-1}' >/dev/null
until_active eu-a
until_active ap-a
put us-a Nina "Feeling Good"
expect ap-a Nina "Feeling Good"

say "Cut off us-east-1. The other regions still have a quorum."
run docker compose exec wan wan cut --from us-east-1
run docker compose exec wan wan cut --to us-east-1
eventually put eu-a Nina "Four Women"
expect ap-a Nina "Four Women"
run docker compose exec eu-a dyna region status

say "Restore the links. us-east-1 returns the write that it has missed."
run docker compose exec wan wan heal
expect us-b Nina "Four Women"
