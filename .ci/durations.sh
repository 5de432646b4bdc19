# shellcheck shell=bash
# The recorded duration of each step, in .ci/durations, the estimate of --list, and the time budget of the check.
# shellcheck disable=SC2154 # .ci/driver sets the tables of the steps, selected, tier, wanted, results, from and only

declare -A recorded
if [ -f .ci/durations ]; then
  while read -r name seconds; do
    [[ -z $name || $name == '#'* ]] || recorded[$name]=$seconds
  done <.ci/durations
fi

# The shared build is not recorded, because its duration depends on what was built before.
record_durations() {
  local name outcome seconds
  for name in "${selected[@]}"; do
    read -r outcome seconds _ <"$results/$name/result"
    if [ "$outcome" = passed ] && [ "${parts[$name]:-}" != build ]; then recorded[$name]=$seconds; fi
  done
  {
    echo "# Seconds per step on two cores, while the other lane runs. The option --record of .ci/driver writes this file."
    for name in "${!recorded[@]}"; do echo "$name ${recorded[$name]}"; done | LC_ALL=C sort
  } >.ci/durations
}

# Adds the longer of the two lanes $1 and $2 to the caller's total.
add_batch() {
  local name first=0 second=0
  for name in $1; do first=$((first + ${seconds_of[$name]:-0})); done
  for name in $2; do second=$((second + ${seconds_of[$name]:-0})); done
  total=$((total + (first > second ? first : second)))
}

# Prints how many seconds the selected steps take together, by the table named $1. $2 is a pattern for their tiers.
total_seconds() {
  local -n seconds_of=$1
  local name counted=() total=0
  for name in "${selected[@]}"; do
    if [[ ${tiers[$name]} =~ $2 ]]; then counted+=("$name"); fi
  done
  for_each_batch add_batch "${counted[@]}"
  echo "$total"
}

print_estimate() {
  local name unknown="" total before="the build"
  total=$(total_seconds recorded .)
  if [ "$tier" = check ]; then before="the tier ci" total=$((total - $(total_seconds recorded ci))); fi
  for name in "${selected[@]}"; do
    [[ -n ${recorded[$name]:-} || ${parts[$name]:-} == build ]] || unknown+=" $name"
  done
  echo "By .ci/durations, these steps add ${unknown:+at least }$(((total + 59) / 60)) minutes" \
    "to $before.${unknown:+ Not recorded:$unknown}"
}

# The budget is 30 minutes, and grows on a machine that needs more than 20 for the tier ci. Exceeding it fails nothing,
# because other work on the machine may be the cause.
print_budget() {
  [[ $tier == check && -z $from$only ]] || return 0
  local name ci check budget verdict="within"
  local -A measured
  # shellcheck disable=SC2034 # total_seconds reads it by its name
  for name in "${selected[@]}"; do measured[$name]=$(cut -d ' ' -f 2 "$results/$name/result"); done
  ci=$(total_seconds measured ci) check=$(total_seconds measured 'ci|check')
  budget=$((ci > 1200 ? ci * 3 / 2 : 1800))
  [ "$check" -le "$budget" ] || verdict="OVER"
  echo "The check took $(clock "$check")${wanted[*]:+ without the named steps}, $verdict its budget of $(clock "$budget")." \
    "The tier ci took $(clock "$ci") of that."
}

clock() { echo "$(($1 / 60)) min $(($1 % 60)) s"; }
