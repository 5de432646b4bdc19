# shellcheck shell=bash
# The end of the driver's output: the slowest tests, the steps, what was skipped, what failed, the budget and the total.
# shellcheck disable=SC2154 # .ci/driver sets names, omitted, reused and results

# Prints a line for each test in the xunit reports of the step $1: result, seconds, step, name and message, separated by
# tabs. The message is the start of a failure's text or the reason for a skip.
tests_of() {
  find "$results/$1" -name '*.xml' -exec cat {} + | awk -v step="$1" '
    function unescape(text) {
      gsub(/<!\[CDATA\[|\]\]>/, "", text); gsub(/[\t\r\n]+/, " ", text)
      gsub(/&quot;/, "\"", text); gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text); gsub(/&amp;/, "\\&", text)
      return text
    }
    function between(first, last,    rest) {
      if (!index($0, first)) return ""
      rest = substr($0, index($0, first) + length(first))
      return unescape(substr(rest, 1, index(rest, last) - 1))
    }
    BEGIN { RS = "<test id="; OFS = "\t" }
    NR > 1 {
      result = between(" result=\"", "\"")
      message = result == "Fail" ? between("<message>", "</message>") : between("<reason>", "</reason>")
      if (result == "Fail" && match($0, /at DynaCluster[^\n<]*/)) where = " " substr($0, RSTART, RLENGTH); else where = ""
      if (result != "NotRun") print result, between(" time=\"", "\""), step, between(" name=\"", "\""), substr(message, 1, 900) where
    }'
}

# Prints the lines of standard input under the heading $1, if there are any.
section() { awk -v heading="$1" 'NF && !begun++ { printf "\n==== %s\n", heading } NF'; }

# A step with xunit reports counts as its tests. Any other step counts as one test, and so does a step that failed
# without a failed test. Returns 1 if anything failed.
print_summary() {
  local name outcome seconds tests note all_tests="" steps="" skips="" failures="" passed=0 failed=0 skipped=0 count
  for name in "${names[@]}"; do
    if [ -n "${omitted[$name]:-}" ]; then
      skips+="step $name: ${omitted[$name]}"$'\n'
      continue
    fi
    read -r outcome seconds _ <"$results/$name/result"
    tests=$(tests_of "$name")
    all_tests+=$tests$'\n'
    note=${reused[$name]:+" in an earlier run"}
    steps+=$(printf '%6d s  %-20s %s' "$seconds" "$name" "$outcome$note")$'\n'
    case $outcome in
      passed) if [ -z "$tests" ]; then passed=$((passed + 1)); fi ;;
      skipped)
        skipped=$((skipped + 1))
        skips+="step $name: $(tail -n 1 "$results/$name/output")"$'\n'
        ;;
      FAILED)
        if ! grep -q ^Fail <<<"$tests"; then
          failed=$((failed + 1))
          failures+="step $name:"$'\n'$(tail -n 20 "$results/$name/output" | cut -c 1-300 | sed 's/^/    /')$'\n'
        fi
        ;;
    esac
  done
  count=$(grep -c ^Pass <<<"$all_tests") && passed=$((passed + count))
  count=$(grep -c ^Fail <<<"$all_tests") && failed=$((failed + count))
  count=$(grep -c ^Skip <<<"$all_tests") && skipped=$((skipped + count))
  sort -t $'\t' -k 2,2gr <<<"$all_tests" | awk -F '\t' 'NF && n++ < 30 { printf "%6.1f s  %s (%s)\n", $2, $4, $3 }' |
    section "The 30 slowest tests"
  printf '%s%6d s  this run\n' "$steps" "$SECONDS" | section "Steps"
  { printf %s "$skips"; awk -F '\t' '$1 == "Skip" { print "test " $4 " (" $3 "): " $5 }' <<<"$all_tests"; } | section Skipped
  { printf %s "$failures"; awk -F '\t' '$1 == "Fail" { print "test " $4 " (" $3 "):\n    " $5 }' <<<"$all_tests"; } |
    section Failed
  print_budget | section "Time budget"
  printf '\n%d skipped\n%d passed, %d failed\n' "$skipped" "$passed" "$failed"
  [ "$failed" -eq 0 ]
}
