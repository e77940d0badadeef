# shellcheck shell=bash
# Runs the jobs of .ci/run and times their steps. A job is a function `job_NAME`, and runs if NAME is in `requested`.
#
# Bash ignores `set -e` in everything that is called as a condition. So never put `step` or `run_jobs` into one.

requested=()
background=()
state="$(mktemp --directory)"
touch "$state/times" "$state/failed"
trap end_run EXIT
trap 'exit 130' INT TERM

# Whether any of the given jobs is requested.
is_requested() {
    local job
    for job; do
        [[ " ${requested[*]} " != *" $job "* ]] || return 0
    done
    return 1
}

has_failed() { grep --quiet --line-regexp "$1" "$state/failed"; }

# Prints the CPU time of the processes that a shell has waited for.
# Usage: cpu_seconds_of_children PID
cpu_seconds_of_children() {
    local fields
    read -r -a fields <"/proc/$1/stat"
    local user_ticks="${fields[15]}" system_ticks="${fields[16]}"
    printf '%d\n' "$(((user_ticks + system_ticks) / $(getconf CLK_TCK)))"
}

# Adds a row to the table, with the CPU time of the processes that this shell has waited for.
# Usage: record TITLE START STATUS
record() {
    local shell=$BASHPID result=passed
    (($3 == 0)) || result=FAILED
    printf '| %-40s | %8d | %7d | %6d | %s |\n' "$1" "$2" "$((SECONDS - $2))" \
        "$(cpu_seconds_of_children "$shell")" "$result" >>"$state/times"
}

# Usage: step TITLE COMMAND [ARGUMENT…]
step() (
    title="$1"
    start=$SECONDS
    shift
    printf '\n==> %s  (%d s so far)\n' "$title" "$start" >&2
    trap 'record "$title" "$start" "$?"' EXIT
    trap 'exit 130' INT TERM
    "$@"
)

# Runs those of the given jobs that are requested and that no other process has taken, and notes the ones that fail.
run_jobs() {
    local job status
    for job; do
        is_requested "$job" || continue
        mkdir "$state/$job.taken" 2>/dev/null || continue
        set +e
        (
            set -e
            "job_$job"
        )
        status=$?
        set -e
        ((status == 0)) || printf '%s\n' "$job" >>"$state/failed"
    done
}

# The same in a process group of its own. The output of a job is printed when the job ends.
in_background() {
    local job log
    log="$(mktemp --tmpdir="$state" --suffix=.log)"
    set -m
    (
        set +m
        for job; do
            run_jobs "$job" >"$log" 2>&1
            flock "$state" cat "$log" >&2
            rm "$log"
        done
    ) </dev/null &
    background+=("$!")
    set +m
}

wait_for_background() {
    local process
    for process in "${background[@]}"; do wait "$process"; done
    background=()
}

finish() {
    wait_for_background
    [[ -s $state/failed ]] || exit 0
    exit 1
}

end_run() {
    local status=$? process
    # After an interruption, jobs are still running, and their output has not been printed.
    for process in $(jobs -pr); do kill -- "-$process" || true; done
    find "$state" -name '*.log' -exec cat {} +
    sort --field-separator='|' --key=3,3n --stable --output="$state/times" "$state/times"
    record 'whole run' 0 "$status"
    printf '\n| %-40s | start, s | wall, s | CPU, s | result |\n|---|---:|---:|---:|---|\n' step
    cat "$state/times"
    [[ ! -s $state/failed ]] || printf '\nfailed jobs: %s\n' "$(xargs <"$state/failed")"
    rm -rf "$state"
} >&2
