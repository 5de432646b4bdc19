# shellcheck shell=bash
# Runs the selected steps: the foreground and background lanes at the same time, and other steps alone.
# shellcheck disable=SC2154 # .ci/driver sets the tables of the steps, tier, results, sources and resume_command

# Divides the steps after $1 into batches, and calls the function $1 for each with the steps of the two lanes. A step
# that runs alone is a batch of its own.
for_each_batch() {
  local name foreground="" background=""
  for name in "${@:2}"; do
    case ${lanes[$name]} in
      foreground) foreground+=" $name" ;;
      background) background+=" $name" ;;
      alone)
        "$1" "$foreground" "$background"
        foreground="" background=""
        "$1" "$name" ""
        ;;
    esac
  done
  "$1" "$foreground" "$background"
}

run_batch() {
  local first second
  run_lane "$1" "$2" &
  first=$!
  run_lane "$2" "$1" &
  second=$!
  wait "$first"
  wait "$second"
}

# The jobs get the chance to clean up, for example to take down a container engine.
stop_jobs() {
  local job
  trap '' INT TERM HUP
  for job in $(jobs -p); do kill "$job" 2>/dev/null || true; done
  wait
}

interrupt() {
  stop_jobs
  printf '\nInterrupted. To continue: %s\n' "$resume_command"
  exit 130
}

# Runs the steps $1 in order, in a subshell. If the other lane has steps ($2), each line of output names its step.
run_lane() {
  local name mark=$$
  trap 'stop_jobs; kill_step; exit 130' INT TERM HUP
  for name in $1; do run_step "$name" "${2:+$name| }"; done
}

# Kills what is left of the current step. Its processes inherit a mark, even servers that start a session of their own.
kill_step() {
  { grep -lszx "DYNACLUSTER_STEP=$mark" /proc/[0-9]*/environ || true; } | cut -d / -f 3 | xargs -r kill -9 2>/dev/null || true
}

# Runs the step $1 and writes its outcome, its seconds and the fingerprint of the sources to its result file.
# $2 is the prefix of its lines on the terminal.
ci_seconds_max=$((80 * 60)) # a build machine needs the summary before its own time limit
run_step() {
  local folder=$results/$1 limit=$((${minutes[$1]} * 60)) begin=$SECONDS status=0 outcome=passed empty_reports
  local process niceness=0 tested=$sources
  if [ "${lanes[$1]}" = background ]; then niceness=10; fi
  if [ "$tier" = ci ] && [ $((SECONDS + limit)) -gt "$ci_seconds_max" ]; then
    limit=$((ci_seconds_max > SECONDS ? ci_seconds_max - SECONDS : 1))
  fi
  rm -rf "${folder:?}"
  mkdir -p "$folder"
  printf '\n==== %s: %s\n' "$1" "${commands[$1]}"
  mark=$$.$1
  : >"$folder/output"
  # The output goes to a file, because a process that outlives the step would keep a pipe open.
  DYNACLUSTER_STEP=$mark DYNACLUSTER_REPORTS=$PWD/$folder nice -n "$niceness" timeout --kill-after=60 "$limit" \
    bash -ec "${commands[$1]}" </dev/null >>"$folder/output" 2>&1 &
  process=$!
  tail -n +1 -f -s 0.1 --pid="$process" "$folder/output" | sed -u "s/^/$2/" &
  wait "$process" || status=$?
  wait
  # A filter that matches nothing, for example after a rename, is no error for xunit.
  empty_reports=$(grep -rLE --include='*.xml' ' result="(Pass|Skip)"' "$folder" || true)
  if [ "$status" -eq 0 ] && [ -n "$empty_reports" ]; then
    echo "A test program of this step ran no test. Check its filter." | tee -a "$folder/output"
    status=1
  fi
  case $status in
    0) ;;
    75) outcome=skipped ;;
    *) outcome=FAILED; kill_step ;;
  esac
  if [ "$outcome" = FAILED ] && [ $((SECONDS - begin)) -ge "$limit" ]; then
    echo "The step was stopped after its time limit of $limit s." | tee -a "$folder/output"
  fi
  [ "$(current_sources)" = "$sources" ] || tested=changed # --resume must not trust this result
  echo "$outcome $((SECONDS - begin)) $tested" >"$folder/result"
  echo "$1: $outcome after $((SECONDS - begin)) s"
}
