# shellcheck shell=bash
# ./dev test SUITE. The function suite_NAME runs the suite NAME. Every suite needs a step in .ci/steps.

test_usage() {
  cat <<'END'
usage: ./dev test [options of dotnet test]
       ./dev test SUITE [arguments]

One test project; the arguments are xunit options, such as -class '*.KillTests'
  unit                Unit, property and architecture tests. ./dev test unit '*Name*' selects classes.
  unit-slow           The simulations, mutants and long fuzz tests, which dotnet test leaves out.
  properties          The part of unit that is too slow for dotnet test, mostly property and fuzz tests.
  conformance         Black-box tests through the AWS SDK. DYNACLUSTER_ENDPOINT=URL selects another target.
  conformance-auth    The same with access keys, against one process and against three nodes with TLS.
  both-ways           The same through Kestrel, and a million mutated requests with and without Kestrel.
  conformance-moving  The same against three nodes whose leaders move all the time.
  conformance-slow    The part of conformance that is too slow for dotnet test: comparisons of random requests.
  cluster             Tests with real processes, also the slow ones, except those of the suites below.
  cluster-fast        The part of cluster that dotnet test runs.
  cluster-slow        The rest of cluster.
  overload            The largest and the longest requests from 100 clients, to a server with 512 MiB. --short sends fewer.

Source code
  format              The whitespace of the C# files. ./dev generate format corrects it.
  lint                ShellCheck, Biome, Ruff, Cppcheck and actionlint, and the type checks of JavaScript and Python.

Use from outside
  tutorials           The commands of the README and the tutorials, as written. Needs the AWS CLI and user namespaces.
  migration           dyna copy under random faults, kills and long breaks; checks, the switch, the way back, the shadow.
  triggers            dyna trigger, also under kills of triggers and nodes, and the Orders sample. Needs node.
  streams             The rules of stream connectors over days of moved clocks, and DuckDB on an export. Needs cc.
  local               DynamoDB Local's flags, --health, and dyna through the HTTP port.
  backups             Backups, restores and exports under kills and archive faults, also with S3. Installs SeaweedFS.
  terraform           OpenTofu with the AWS provider against three regions. Needs micromamba.
  vectors             Vector indexes through splits, crashes, key rotation, restores, regions, seeds and dyna.
  identity            Three SDKs with the token of a service account. Installs kube-apiserver and etcd. Needs node.
  kinesis             Kinesis destinations against kinesalite, with leader kills and outages. Needs node.
  encryption          Conformance and chaos with a master key, and kill -9 during conversions and rotations. The optional
                      argument is the minutes of chaos (0.5).
  cache               The simulator's mutants of the cache, and conformance and chaos through servers with --cache.
  elasticity          Splits, drains and repairs, and 3 to 6 to 3 nodes under load. Splits by heat need an idle machine.
  faults              Damaged stores, lost log writes, full disks and lost quorums, and the mutant of the health rule.
  disasters           Salvage, clones, snapshots, new addresses, five replicas, and restarts with another region or zone.
  strong              Strongly consistent tables: the API, regional failures and their runbook, and the simulator's mutants.
  samples             The sample applications against a new server.
  clients             The AWS CLI, SDKs and object mappers of other languages. Needs node, boto3, the AWS CLI
                      and Chromium.
  console             The console in headless Chromium, with screenshots in artifacts/console.
  upgrade             Rolling upgrades from the oldest supported build and rollbacks to it, under load, and the refusal
                      of an older build. The arguments are xunit options.
  rollback            One scenario of upgrade: an upgrade with --hold-level is rolled back, repeated and finished.
  fixtures            Frozen data directories of three nodes, from earlier formats.
  packages            The npm package and the wheel, without a whole release. The argument is the directory of the
                      native programs.
  release             Make a release with the suffix -dev.0, try each part, and run conformance against its server.
  old-processor       The message of the native programs on an emulated processor without AVX2. Needs qemu-user.
  arm64               Cross-compile for Linux arm64, and run a smoke test with encryption. Needs qemu-user and micromamba.
  benchmarks          Every benchmark except regression for a moment, to show that it runs. Needs wrk, etcd and node.

Deployment
  manifests           Render and validate the Kubernetes overlays. Needs kubectl and node.
  production          The files of dyna cluster init with HAProxy, dyna doctor, the debug bundle, and a rewind among a
                      million items. Needs root.
  systemd             The Debian package and production.md on hosts with systemd, under load. Needs root and debootstrap.
                      The optional argument is the scenario: life_cycle or move.
  kubernetes          The Kubernetes guide on four machines in namespaces, under load and faults. Needs root, cgroup v1,
                      apt-get and micromamba.
  monitoring          The alert rules and the dashboard with a real Prometheus. Needs root.
  image               Build both images from the Dockerfile and test containers. Needs a container engine.
  containers          The same, then the compose lab and the pods. With a DIRECTORY, the image takes the programs in it.
  pods                The Kubernetes pods as containers, replaced under load. Needs kubectl and the image.

Faults under load; the optional argument is the number of rounds
  failpoints          Nodes of a special build that kill or stop themselves at chosen points.
  kill-loop           kill -9 of one node (100 rounds).
  power-loss          Power cuts of loop-mounted disks (3). Needs root.
  failover            kill -9 of the leader of three nodes, and the time without a leader (50).
  transfers           Leadership transfers, and how long writes stop (50).
  rolling-restarts    Restarts of three nodes in turn; no request may fail (10).
  leader-kills        kill -9 of leaders, with a linearizability check (about 30).
  histories           Leaders that are killed, stopped and changed, with a linearizability check (25).
  capacity            The rate that three nodes admit for a throttled table, also after kill -9 of its coordinator.
  chaos-mutants       Chaos runs must detect servers without syncs, the read barrier or the index wait. Needs root.
  guards              The simulator must detect the removal of each of the production guards in
                      scripts/guards. The optional arguments are their names.

With --processes, the suites backups, cache, elasticity, faults and strong leave out their simulations.
END
}

run_suite() {
  case ${1:-} in
    -h | --help) test_usage ;;
    "" | -* | */* | *.*) dotnet test "$@" ;;
    *)
      declare -F "suite_${1//-/_}" >/dev/null || reject "There is no suite named $1." test_usage
      "suite_${1//-/_}" "${@:2}"
      ;;
  esac
}

# Runs the test project $1 with the xunit options that follow. Under the CI driver it leaves a report of its tests.
run_tests() {
  local project=$1 report=()
  shift
  build_changed "tests/$project" || return
  if [ -n "${DYNACLUSTER_REPORTS:-}" ]; then report=(-noColor -result-xml "$(mktemp -u "$DYNACLUSTER_REPORTS/XXXXXX.xml")"); fi
  say "tests/$project $*"
  "tests/$project/bin/Release/net11.0/$project" "${report[@]}" "$@"
}

# Runs the cluster tests that the options select, explicit ones included, one at a time: these suites measure time or
# need the whole machine.
cluster_tests() { run_tests DynaCluster.Cluster.Tests -explicit on -parallelMode none -showLiveOutput "$@"; }

# Runs the simulations of the suite $1, unless --processes follows: .ci/steps runs them in another lane.
simulated_tests() {
  case ${*:2} in
    "") run_tests DynaCluster.Tests -explicit on -trait "Suite=$1" ;;
    --processes) ;;
    *) reject "The only option of the suite $1 is --processes." test_usage ;;
  esac
}

dyna_program=src/DynaCluster.Cli/bin/Release/net11.0/dyna
server_program=${DYNACLUSTER_SERVER:-$PWD/src/DynaCluster.Server/bin/Release/net11.0/dynacluster}

suite_unit() {
  if [ $# -gt 0 ] && [[ $1 != -* ]]; then set -- -class "$@"; fi
  # A selection by name includes the slow tests. Otherwise it could succeed without running any test.
  if [[ " $* " =~ \ -(class|method|namespace)\  && " $* " != *" -explicit "* ]]; then set -- -explicit on "$@"; fi
  run_tests DynaCluster.Tests "$@"
  [ $# -gt 0 ] || suite_properties "$@"
}

suite_unit_slow() { run_tests DynaCluster.Tests -explicit only -trait- 'Suite=*' "$@"; }

suite_properties() { run_tests DynaCluster.Tests -explicit on -trait Suite=properties "$@"; }

# Most of these tests wait for timeouts of the servers, so more of them run in parallel than there are cores.
suite_cluster() { run_tests DynaCluster.Cluster.Tests -explicit on -trait- 'Suite=*' -maxThreads 1.5x "$@"; }

suite_cluster_fast() { run_tests DynaCluster.Cluster.Tests "$@"; }

suite_cluster_slow() { run_tests DynaCluster.Cluster.Tests -explicit only -trait- 'Suite=*' -maxThreads 1.5x "$@"; }

suite_conformance() { run_tests DynaCluster.Conformance.Tests -explicit on "$@"; }

suite_overload() {
  if [ "${1:-}" = --short ]; then
    run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=overload-short
  else
    run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=overload
  fi
}

suite_conformance_slow() { run_tests DynaCluster.Conformance.Tests -explicit only -trait- 'Suite=*' "$@"; }

suite_conformance_auth() {
  local folder status=0
  folder=$(mktemp -d)
  build_changed src/DynaCluster.Server src/DynaCluster.Cli
  export DYNACLUSTER_CREDENTIALS=$folder/key
  "$dyna_program" lab up --server "$server_program" --auth --dir "$folder/lab" --port 15300 >/dev/null &&
    "$dyna_program" keys create --user tests --out "$folder/key" --dir "$folder/lab" &&
    echo '{"Statement": {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::000000000000:user/tests"},
      "Action": "sts:AssumeRole"}}' |
    "$dyna_program" roles create tests --trust - --policy AmazonDynamoDBFullAccess --dir "$folder/lab" &&
    DYNACLUSTER_ROLE=tests DYNACLUSTER_ENDPOINT=https://127.0.0.1:15301 SSL_CERT_FILE=$folder/lab/secrets/ca.crt \
      AWS_CA_BUNDLE=$folder/lab/secrets/ca.crt DYNA_BROKEN_CALLS=300 \
      suite_conformance "$@" || status=$?
  "$dyna_program" lab down --delete --dir "$folder/lab"
  [ "$status" -ne 0 ] || suite_conformance "$@" || status=$?
  rm -rf "$folder"
  return "$status"
}

suite_both_ways() {
  run_tests DynaCluster.Tests -explicit on -trait Suite=both-ways
  DYNACLUSTER_THROUGH_KESTREL=1 suite_conformance_auth "$@"
}

suite_conformance_moving() {
  local folder transfers status=0
  folder=$(mktemp -d)
  build_changed src/DynaCluster.Server src/DynaCluster.Cli tests/DynaCluster.Conformance.Tests
  "$dyna_program" lab up --server "$server_program" --zones 3 --dir "$folder/lab" --port 15300
  for _ in $(seq 10000); do
    "$dyna_program" transfer $((RANDOM % 5)) $((1 + RANDOM % 3)) --dir "$folder/lab" || true
  done >"$folder/moves" 2>&1 &
  transfers=$!
  DYNACLUSTER_ENDPOINT=http://127.0.0.1:15301 suite_conformance "$@" || status=$?
  kill "$transfers"
  wait "$transfers" || true
  echo "transfers requested: $(wc -l <"$folder/moves")"
  "$dyna_program" lab down --delete --dir "$folder/lab"
  rm -rf "$folder"
  return "$status"
}

suite_format() { generate format --verify-no-changes; }

suite_lint() {
  needs shellcheck biome ruff cppcheck node npm actionlint artifacts/python/bin/mypy
  scripts/lint
  actionlint
  sed -n '/^on: push/,/make test/p' docs/how-to/test-in-containers.md | actionlint -
  artifacts/python/bin/mypy --strict --cache-dir artifacts/mypy deploy/python/dynacluster deploy/release/packages.py \
    deploy/release/components.py src/DynaCluster.Cli/Triggers/lambda_host.py
  artifacts/python/bin/mypy --strict --cache-dir artifacts/mypy --ignore-missing-imports \
    bench/DynaCluster.Bench/Vectors/faiss_peer.py samples/mistakes/shop.py
  compile build bench/DynaCluster.Embeddings -p:RunAnalyzers=true -v q --nologo # the solution does not have it
  (cd tests/console && npm ci --no-audit --no-fund --loglevel=error >/dev/null && node_modules/.bin/tsc)
  npm ci --prefix samples/Orders --no-audit --no-fund --loglevel=error >/dev/null
  tests/console/node_modules/.bin/tsc --project samples/Orders
  tests/console/node_modules/.bin/tsc --project deploy/npm
  run_tests DynaCluster.Tests -explicit on -trait Suite=lint
}

suite_tutorials() {
  needs aws unshare
  unshare --map-root-user --net --mount true || { echo "needs permission to create user namespaces" >&2; return 75; }
  build_changed src/DynaCluster.Server src/DynaCluster.Cli chaos/DynaCluster.Wan # the pages run without a network
  run_tests DynaCluster.Tests -explicit on -trait Suite=tutorials
}

suite_migration() {
  run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=migration
}

suite_streams() {
  from_conda duckdb duckdb-cli=1.5.1 || return
  run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=streams
}

suite_local() {
  run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=local
}

suite_vectors() { run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=vectors "$@"; }

suite_identity() {
  needs node npm artifacts/python/bin/python
  from_conda kube-apiserver kubernetes-server=1.34.3 || return
  from_conda etcd etcd || return
  npm ci --prefix tests/clients --no-audit --no-fund --loglevel=error >/dev/null
  cluster_tests -trait Suite=identity "$@"
}

suite_triggers() {
  needs node npm python3
  run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=triggers
  samples/Orders/run --check
}

suite_backups() {
  simulated_tests backups "$@"
  from_conda weed seaweedfs=4.18 || return
  run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=backups
}

suite_encryption() {
  local key
  key=$(od -An -N32 -tx1 /dev/urandom | tr -d ' \n')
  run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=encryption
  export DYNACLUSTER_MASTER_KEY=env:TEST_MASTER_KEY TEST_MASTER_KEY=$key
  suite_conformance
  chaos --minutes "${1:-0.5}" --seed 1
}

suite_terraform() {
  build_changed src/DynaCluster.Server src/DynaCluster.Cli
  tests/terraform/run "$@"
}

suite_kinesis() {
  needs node npm
  build_changed src/DynaCluster.Server
  cd tests/clients || return
  npm ci --no-audit --no-fund --loglevel=error >/dev/null
  NODE_NO_WARNINGS=1 node --test --test-reporter=spec --test-force-exit "$@" kinesis/check.mjs
}

suite_cache() {
  simulated_tests cache "$@"
  DYNACLUSTER_CACHE=64MiB suite_conformance
  chaos --cache --minutes 0.5 --seed 1
}

suite_elasticity() {
  local server
  simulated_tests elasticity "$@"
  server=$(former_server) || return
  DYNA_FORMER_SERVER=$server cluster_tests -trait Suite=elasticity
}

suite_samples() {
  local folder server endpoint="" grpc status=0
  build_changed src/DynaCluster.Server samples/PackageIndex samples/Shop
  folder=$(mktemp -d)
  "$server_program" --data "$folder/data" --port 0 --grpc-port 0 --node-port 0 --admin-port 0 \
    --groups 2 --disk-reserve 0 >"$folder/log" 2>&1 </dev/null &
  server=$!
  for _ in $(seq 300); do
    endpoint=$(sed -n 's/.*DynamoDB API on \(http:[^,"]*\),.*/\1/p' "$folder/log" | head -n 1)
    [ -z "$endpoint" ] || break
    sleep 0.1
  done
  grpc=$(sed -n 's/.*gRPC on http:\/\/\([^,"]*\),.*/\1/p' "$folder/log" | head -n 1)
  if [ -n "$endpoint" ]; then
    samples/PackageIndex/bin/Release/net11.0/PackageIndex --excerpt --endpoint "$endpoint" || status=$?
    samples/Shop/bin/Release/net11.0/Shop --orders 50 --endpoint "$grpc" || status=$?
  else
    status=1
  fi
  kill "$server" && wait "$server" || status=$?
  [ "$status" -eq 0 ] || cat "$folder/log"
  rm -rf "$folder"
  return "$status"
}

suite_clients() {
  build_changed src/DynaCluster.Server src/DynaCluster.Cli
  tests/clients/run
}

suite_console() {
  build_changed src/DynaCluster.Server src/DynaCluster.Cli
  tests/console/run "$@"
}

suite_upgrade() {
  local former refused
  [ "${1:-}" != --from ] || reject "The suite upgrade always starts from the oldest supported build. Omit --from." test_usage
  former=$(former_server) && refused=$(former_server 495dab0d) || return
  DYNA_FORMER_SERVER=$former DYNA_REFUSED_SERVER=$refused cluster_tests -trait Suite=upgrade "$@"
}

suite_rollback() {
  local former
  former=$(former_server) || return
  DYNA_FORMER_SERVER=$former cluster_tests -trait Suite=upgrade \
    -method '*An_upgrade_with_hold_level_is_rolled_back_repeated_and_finished*'
}

suite_fixtures() {
  needs cc
  cluster_tests -trait Suite=fixtures "$@"
}

suite_packages() {
  local folder status=0 platform=linux-x64
  [ $# -eq 1 ] || { echo "usage: ./dev test packages DIRECTORY" >&2; return 2; }
  needs python3
  if [ "$(uname -m)" = aarch64 ]; then platform=linux-arm64; fi
  folder=$(mktemp -d)
  mkdir "$folder/programs"
  cp "$1"/{dynacluster,librocksdb.so,dyna} "$folder/programs" &&
    python3 deploy/release/packages.py "$folder/programs" "$folder" "$(version)-dev.0" 2.35 "$platform" &&
    tests/packages/run "$folder" || status=$?
  rm -rf "$folder"
  return "$status"
}

suite_release() {
  needs npm artifacts/python/bin/pytest
  ./dev build release
  deploy/release/try "$(version)-dev.0"
  DYNACLUSTER_SERVER=$PWD/artifacts/native/dynacluster suite_conformance
  ./dev dyna --version # the development build must still work after a release
}

suite_old_processor() {
  local program output status
  needs qemu-x86_64
  [ "$(uname -m)" = x86_64 ] || { echo "needs an x64 machine" >&2; return 75; }
  build_native
  for program in dynacluster dyna; do
    status=0
    output=$(qemu-x86_64 -cpu Nehalem "artifacts/native/$program" --version 2>&1) || status=$?
    echo "$program exited with $status: $output"
    [[ $status == 1 && $output == *"needs a processor with AVX2"* ]] || return 1
    qemu-x86_64 -cpu max "artifacts/native/$program" --version
  done
}

suite_arm64() {
  local tools project emulator out=$PWD/artifacts/arm64
  needs qemu-aarch64 micromamba
  tools=$(portable_gcc aarch64) || return
  [ -d "$out/libraries" ] || timeout 300 micromamba create --yes --quiet --prefix "$out/libraries" \
    --platform linux-aarch64 --channel conda-forge openssl=3.6 </dev/null || return 75
  for project in src/DynaCluster.{Server,Cli}; do
    build_changed "$project"
    compile_native "$project" "$out" linux-arm64 "${tools}gcc"
  done
  emulator=(qemu-aarch64 -L "$("${tools}gcc" -print-sysroot)" -E "LD_LIBRARY_PATH=$out/libraries/lib")
  "${emulator[@]}" "$out/dyna" --version
  rm -rf "$out/smoke-data"
  (cd "$out" && ../../deploy/release/smoke "${emulator[@]}" ./dynacluster)
}

# Runs a benchmark without judging its targets. If it does not succeed, the caller's failed or skipped gets its name.
try_benchmark() {
  local own=0
  say "./dev bench $*"
  ./dev bench "$@" --unjudged || own=$?
  if [ "$own" -eq 75 ]; then skipped+=" $1"; elif [ "$own" -ne 0 ]; then failed+=" $1"; fi
}

suite_benchmarks() {
  local failed="" skipped="" short=(--pairs 1 --seconds 1)
  needs wrk npm etcd
  try_benchmark compare "${short[@]}"
  try_benchmark cluster "${short[@]}" --parts put
  try_benchmark production "${short[@]}" --rate-seconds 2
  try_benchmark scale "${short[@]}" --nodes 6
  try_benchmark log "${short[@]}" --rest 1
  try_benchmark changes "${short[@]}"
  try_benchmark consistent-indexes "${short[@]}"
  try_benchmark tokens --pairs 1 --seconds 1
  try_benchmark trigger --seconds 1
  try_benchmark backfill --items 5000
  try_benchmark vectors "${short[@]}" --sizes 2000
  try_benchmark regions "${short[@]}" --items 2000 --changes 4000
  try_benchmark strong --seconds 1 --idle 1
  try_benchmark ttl --seconds 1 --items 2000
  try_benchmark bulk-put --items 2000
  try_benchmark backups "${short[@]}" --gigabytes 0.01
  try_benchmark disk "${short[@]}" --scale 0.002
  try_benchmark large-node "${short[@]}" --items 400000 --files 500 --groups 128
  try_benchmark split --mebibytes 8 --splits 2
  try_benchmark checks "${short[@]}" --items 2000
  try_benchmark catalog "${short[@]}" --tables 100
  try_benchmark aging --seconds 1 --deletions 20000 --items 30000 --tables 100 --days 3
  try_benchmark patterns "${short[@]}" --expressions 10000
  try_benchmark overload --seconds 1
  try_benchmark auth "${short[@]}"
  try_benchmark encryption "${short[@]}" --items 2000
  try_benchmark cache "${short[@]}" --items 2000
  try_benchmark rest --rest 2
  try_benchmark starts --rounds 1
  try_benchmark amplify --seconds 3
  [ -z "$failed" ] || { echo "These benchmarks failed:$failed" >&2; return 1; }
  [ -z "$skipped" ] || { echo "These benchmarks lack a program, and the others ran:$skipped" >&2; return 75; }
}

suite_manifests() {
  needs kubectl node npm
  (cd tests/kubernetes && npm ci --no-audit --no-fund --loglevel=error >/dev/null && node --test --test-reporter=spec)
  cluster_tests -trait Suite=manifests
}

suite_monitoring() {
  needs promtool prometheus
  promtool test rules tests/prometheus/alerts.yaml
  cluster_tests -trait Suite=monitoring
}

# With a directory, its programs replace the Dockerfile's stage that compiles them.
suite_image() {
  local stage=artifacts/image-stage context=()
  if ! docker info >/dev/null 2>&1 || ! docker compose version >/dev/null 2>&1; then
    echo "needs a running container engine with docker compose" >&2
    return 75
  fi
  if [ $# -gt 0 ]; then
    mkdir -p "$stage"/image/{app,data} "$stage/usr/share"
    cp -R /usr/share/zoneinfo "$stage/usr/share"
    cp "$1"/{dynacluster,librocksdb.so,dyna} "$stage/image/app"
    context=(--build-context "build=$stage")
  fi
  docker build --file deploy/Dockerfile "${context[@]}" --tag dynacluster .
  docker build --file deploy/Dockerfile "${context[@]}" --target local --tag dynacluster:local .
  rm -rf "$stage"
  DYNACLUSTER_IMAGE=dynacluster:latest DYNACLUSTER_LOCAL_IMAGE=dynacluster:local run_tests DynaCluster.Container.Tests
  local recipe=(docker compose --file deploy/compose/compose.test.yaml) status=0
  "${recipe[@]}" up --wait && curl --silent --show-error --fail-with-body -X POST http://127.0.0.1:8000/reset &&
    "${recipe[@]}" exec -T dynamodb dyna export songs-dev --endpoint http://127.0.0.1:8000 | grep Sinnerman || status=$?
  "${recipe[@]}" down --volumes
  return "$status"
}

suite_containers() {
  local exercise lab=(docker compose --file deploy/compose/compose.yaml)
  suite_image "$@"
  trap 'docker compose -f deploy/compose/compose.yaml -f deploy/compose/compose.auth.yaml down -v --remove-orphans -t 1' EXIT
  if [ $# -gt 0 ]; then "${lab[@]}" build wan; else "${lab[@]}" build; fi
  "${lab[@]}" up --detach --wait
  for exercise in deploy/compose/exercises/*-*.sh; do
    say "$exercise"
    "$exercise"
  done
  "${lab[@]}" --file deploy/compose/compose.cache.yaml down --volumes --timeout 1
  deploy/compose/exercises/strong.sh
  deploy/compose/exercises/protect.sh
  ./dev test pods
}

suite_pods() {
  needs kubectl docker
  cluster_tests -trait Suite=pods
}

suite_faults() {
  simulated_tests faults "$@"
  run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=faults
}

suite_strong() {
  simulated_tests strong "$@"
  run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=strong
}

suite_production() {
  local server
  needs haproxy prometheus systemd-analyze
  server=$(former_server) || return
  DYNA_FORMER_SERVER=$server cluster_tests -trait Suite=production "$@"
}

suite_systemd() {
  local image=artifacts/systemd-image former scenario
  needs debootstrap dpkg-deb curl ip artifacts/python/bin/python
  [ "$(id -u)" = 0 ] || { echo "needs root" >&2; return 75; }
  former=$(former_server --native) || return
  build_native
  if [ ! -d "$image" ]; then
    rm -rf "$image.new"
    timeout 900 unshare --mount debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus,haproxy,procps,ca-certificates \
      bookworm "$image.new" >/dev/null || { echo "could not install Debian with debootstrap" >&2; return 75; }
    mv "$image.new" "$image"
  fi
  [ $# -gt 0 ] || set -- life_cycle move
  for scenario; do
    PYTHONPATH=$PWD/tests/harness unshare --net --mount artifacts/python/bin/python -B tests/systemd/run.py \
      artifacts/native "$former" "$image" "$scenario" || return
  done
}

suite_kubernetes() {
  local former runtime=$PWD/artifacts/containerd
  needs apt-get gcc ip iptables nft mkfs.ext4 openssl kubectl artifacts/python/bin/python
  if [ "$(id -u)" != 0 ] || [ ! -d /sys/fs/cgroup/freezer ] || [ "$(uname -m)" != x86_64 ]; then
    echo "needs root and cgroup v1 on x64" >&2
    return 75
  fi
  from_conda kube-apiserver kubernetes-server=1.34.3 && from_conda kubelet kubernetes-node=1.34.3 && from_conda etcd etcd &&
    from_conda coredns coredns && from_conda weed seaweedfs=4.18 || return
  if [ ! -d "$runtime" ]; then # unpacked and not installed, because the packages would add a service
    rm -rf "$runtime.new" && mkdir "$runtime.new"
    (cd "$runtime.new" && apt-get download -qq containerd runc containernetworking-plugins &&
      for package in *.deb; do dpkg -x "$package" . || exit; done) || { echo "could not download containerd" >&2; return 75; }
    mv "$runtime.new" "$runtime"
  fi
  former=$(former_server --native) || return
  build_native
  PATH=$runtime/usr/bin:$runtime/usr/sbin:$PATH PYTHONPATH=$PWD/tests/harness unshare --net --mount \
    artifacts/python/bin/python -B tests/kubernetes/cluster/run.py artifacts/native "$former" "$runtime/usr/lib/cni" "$@"
}

suite_disasters() {
  run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=disasters
}

suite_failpoints() {
  compile build -v q -clp:ErrorsOnly --nologo -p:Mutations=true tests/DynaCluster.CrashHost
  DYNA_CRASH_HOST=$PWD/artifacts/mutations/bin/DynaCluster.CrashHost/Release/net11.0/crash-host \
    run_tests DynaCluster.Cluster.Tests -explicit on -trait Suite=failpoints
}

# Succeeds only if a chaos run with the options after $1 reports a violation that matches the pattern $1.
expect_violation() {
  local output status=0
  say "./dev chaos ${*:2}"
  output=$(./dev chaos "${@:2}" 2>&1) || status=$?
  echo "$output"
  if [ "$status" -eq 1 ] && grep -q "^VIOLATION: $1" <<<"$output"; then
    echo "The mutant $2 was detected, as it must be."
  elif [ "$status" -eq 0 ] && grep '^skipped: ' <<<"$output"; then
    return 75
  else
    echo "The mutant $2 was not detected: the run exited with $status, and no violation matches '$1'." >&2
    return 1
  fi
}

suite_chaos_mutants() {
  local status=0 noticed='has exited: .* \(has applied this entry, but the log ends\|but its log is missing\)'
  # A node that has flushed its state since the last sync, or has lost its whole log, notices that and does not start.
  expect_violation ".*\\(acknowledged elements are missing\\|$noticed\\)" \
    --without-sync --nemeses power-2,power-all --minutes 1 || status=$?
  expect_violation 'set: .* strongly consistent reads missed' --without-read-barrier --nemeses pause,partition-isolate \
    --minutes 1 || status=$((status == 1 ? 1 : $?))
  expect_violation 'index: .* showed ' --without-index-wait --consistent-indexes --nemeses transfers --minutes 1 ||
    status=$((status == 1 ? 1 : $?))
  return "$status"
}

suite_guards() { scripts/guards "$@"; }

suite_kill_loop() { DYNA_KILL_ROUNDS=${1:-100} cluster_tests -class '*.KillTests'; }

suite_power_loss() { DYNA_POWER_ROUNDS=${1:-3} cluster_tests -class '*PowerLossTests'; }

suite_failover() { DYNA_FAILOVER_ROUNDS=${1:-50} cluster_tests -method '*_when_the_leader_is_killed_under_load'; }

suite_transfers() { DYNA_TRANSFER_ROUNDS=${1:-50} cluster_tests -class '*TransferTests'; }

suite_rolling_restarts() { DYNA_RESTART_ROUNDS=${1:-10} cluster_tests -method '*_rolling_restart_*'; }

suite_leader_kills() { # one kill takes about 0.21 minutes
  chaos --nemeses kill-leader --seed 30 --minutes "$(awk -v kills="${1:-30}" 'BEGIN { print kills * 0.21 + 0.1 }')"
}

suite_capacity() {
  cluster_tests -trait Suite=capacity
}

suite_histories() {
  DYNA_HISTORY_ROUNDS=${1:-25} cluster_tests -class '*ThreeNodeLinearizabilityTests'
  cluster_tests -trait Suite=histories
}
