# Functions shared by the exercises. Each exercise explains its steps and exits with status 1 if a result is wrong.
# The lab must be running.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
export AWS_ACCESS_KEY_ID=local AWS_SECRET_ACCESS_KEY=local AWS_PAGER=

say() { printf '\n# %s\n' "$*"; }

# Prints a command and runs it.
run() {
  printf '$ %s\n' "$*"
  "$@"
}

# db NODE OPERATION…: runs the AWS CLI against one node of the lab.
db() {
  local region port
  case $1 in
    us-*) region=us-east-1 port=810 ;;
    eu-?) region=eu-west-1 port=820 ;;
    ap-?) region=ap-south-1 port=830 ;;
  esac
  case $1 in
    *-a) port+=1 ;;
    *-b) port+=2 ;;
    *-c) port+=3 ;;
    *-cache) port+=4 ;;
  esac
  aws dynamodb --region "$region" --endpoint-url "${scheme:-http}://127.0.0.1:$port" "${@:2}"
}

# table NODE: creates the exercises' table in the node's region, unless it exists.
table() {
  db "$1" describe-table --table-name songs >/dev/null 2>&1 ||
    db "$1" create-table --table-name songs --billing-mode PAY_PER_REQUEST \
      --attribute-definitions AttributeName=artist,AttributeType=S --key-schema AttributeName=artist,KeyType=HASH \
      --stream-specification StreamEnabled=true,StreamViewType=NEW_AND_OLD_IMAGES >/dev/null
}

# replica NODE REGION: adds a replica of the table in another region, unless it exists.
replica() {
  echo "  adding a replica in $2 through $1"
  db "$1" describe-table --table-name songs --query 'Table.Replicas[].RegionName' --output text | grep -qw "$2" ||
    db "$1" update-table --table-name songs --replica-updates "Create={RegionName=$2}" >/dev/null
}

# until_active NODE: waits up to two minutes until the table is ACTIVE in the node's region.
until_active() {
  local status="" end=$((SECONDS + 120))
  while [ "$status" != ACTIVE ]; do
    [ "$SECONDS" -lt "$end" ] || { echo "  the table is not ACTIVE at $1 after two minutes; its status is ${status:-unknown}"; exit 1; }
    status=$(db "$1" describe-table --table-name songs --query Table.TableStatus --output text 2>/dev/null || true)
  done
  echo "  the table is ACTIVE at $1"
}

# put NODE ARTIST TITLE
put() {
  echo "  written through $1: $2, $3"
  db "$1" put-item --table-name songs --item "{\"artist\": {\"S\": \"$2\"}, \"title\": {\"S\": \"$3\"}}"
}

# expect NODE ARTIST TITLE: waits up to one minute until a read through the node returns this title.
expect() {
  local title="" end=$((SECONDS + 60))
  while [ "$title" != "$3" ] && [ "$SECONDS" -lt "$end" ]; do
    title=$(db "$1" get-item --table-name songs --key "{\"artist\": {\"S\": \"$2\"}}" --consistent-read \
      --query Item.title.S --output text)
  done
  echo "  read through $1: $2, $title"
  [ "$title" = "$3" ] || { echo "  the expected title is: $3"; exit 1; }
}

# eventually COMMAND…: retries a command for up to two minutes until it succeeds, and prints its last output.
eventually() {
  local said end=$((SECONDS + 120))
  printf '$ %s\n' "$*"
  until said=$("$@" 2>&1); do
    [ "$SECONDS" -lt "$end" ] || { echo "$said"; exit 1; }
    sleep 1
  done
  echo "$said"
}
