# Named Java programs that run in the background, and are killed when the script ends; sourced after lib.sh.
declare -A PIDS=() OUTPUTS=()
trap 'kill_programs "${!PIDS[@]}"; tidy_up' EXIT

# start_program NAME FILES HEAP ARGUMENT...: runs $DRIVER, with its output in FILES.out and its log in FILES.log
start_program() {
  local name=$1 files=$2 heap=$3
  shift 3
  OUTPUTS[$name]=$files.out
  : > "$files.out"
  java "-Xmx$heap" -XX:+ExitOnOutOfMemoryError ${CONCORDAT_NODE_OPTIONS:-} "${DRIVER[@]}" "$@" >> "$files.out" 2>> "$files.log" &
  PIDS[$name]=$!
}

# signal_programs SIGNAL NAME...: returns when they have ended
signal_programs() {
  local signal=$1 name
  shift
  for name in "$@"; do
    kill "-$signal" "${PIDS[$name]}"
    wait "${PIDS[$name]}"
    unset "PIDS[$name]"
  done 2> /dev/null
}
kill_programs() { signal_programs KILL "$@"; }

all_run() { for pid in "${PIDS[@]}"; do kill -0 "$pid" 2> /dev/null || return 1; done; }

# result NAME: waits up to an hour for its line of JSON, and prints it. Fails as soon as any program has ended.
result() {
  local deadline=$((SECONDS + 3600))
  until grep '^{' "${OUTPUTS[$1]}"; do
    [ "$SECONDS" -lt "$deadline" ] && all_run || return 1
    sleep 0.2
  done
}

# reaches COUNT COMMAND...: waits until the command prints so many lines
reaches() {
  local deadline=$((SECONDS + 180))
  until [ "$("${@:2}" | wc -l)" -ge "$1" ]; do
    [ $SECONDS -lt $deadline ] && all_run || { say "'${*:2}' has not reached $1 lines"; return 1; }
    sleep 0.5
  done
}
