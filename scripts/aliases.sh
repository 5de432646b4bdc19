# shellcheck shell=bash
# Short names of ./dev commands. They are not listed in the help, but scripts use them, so none may be removed.

# Prints the words that the alias $1 stands for, or nothing if $1 is not an alias.
expand_alias() {
  case $1 in
    unit | conformance | conformance-moving | conformance-auth | clients | console | monitoring | manifests | pods | \
      containers | kill-loop | power-loss | failover | transfers | rolling-restarts | leader-kills | histories | \
      failpoints | upgrade) echo "test $1" ;;
    benches) echo "test benchmarks" ;;
    links | backfill | builds | rest | starts | amplify | soak | large | overload) echo "bench $1" ;;
    log-bench | cluster-bench | changes-bench | regions-bench | ttl-bench | auth-bench | trace-bench | import-bench)
      echo "bench ${1%-bench}" ;;
    metrics | console-library) echo "generate $1" ;;
    fmt) echo "generate format" ;;
    former) echo "build former" ;;
    sample) echo "run sample" ;;
  esac
}
