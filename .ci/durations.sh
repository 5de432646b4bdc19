# shellcheck shell=bash
# The recorded duration of each step, in .ci/durations, and the estimate of --list.
# shellcheck disable=SC2154 # .ci/driver sets the tables of the steps, selected, tier and results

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
  for name in $1; do first=$((first + ${recorded[$name]:-0})); done
  for name in $2; do second=$((second + ${recorded[$name]:-0})); done
  total=$((total + (first > second ? first : second)))
}

print_estimate() {
  local name counted=() unknown="" total=0 before="the build"
  if [ "$tier" = check ]; then before="the tier ci"; fi
  for name in "${selected[@]}"; do
    if [[ $tier == check && ${tiers[$name]} == ci || $tier != check && ${parts[$name]:-} == build ]]; then continue; fi
    counted+=("$name")
    [ -n "${recorded[$name]:-}" ] || unknown+=" $name"
  done
  for_each_batch add_batch "${counted[@]}"
  echo "By .ci/durations, these steps add ${unknown:+at least }$(((total + 59) / 60)) minutes" \
    "to $before.${unknown:+ Not recorded:$unknown}"
}
