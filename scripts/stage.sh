#!/usr/bin/env bash
# Runs a long command with its output in a log, and shows one line of progress instead. A failure prints its cause and the
# log's path, and keeps its exit code.
# Usage: scripts/stage.sh NAME TITLE COMMAND [ARGUMENT…]   (the log is .build/logs/NAME-….log)
set -euo pipefail

: "${3:?usage: scripts/stage.sh NAME TITLE COMMAND [ARGUMENT…]}"
readonly name="$1" title="$2"
shift 2

checkout="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
mkdir -p "$checkout/.build/logs"
# Commands that run at the same time must not share a log.
printf -v log '%s/.build/logs/%s-%(%Y%m%d-%H%M%S)T-%d.log' "$checkout" "$name" -1 "$$"
: >"$log"

elapsed() { printf '%d:%02d' "$((SECONDS / 60))" "$((SECONDS % 60))"; }

show_progress() {
    local latest
    while kill -0 "$$" 2>/dev/null; do
        latest="$(tail -n 1 "$log" | tr -d '\000-\037')"
        # Wrapping is switched off for this line, so that it can be drawn again in a terminal of any width.
        printf '\r\e[2K\e[?7l%s ... %s  %s\e[?7h' "$title" "$(elapsed)" "${latest:0:100}"
        sleep 1
    done
}

print_cause() {
    local failed_test='✘ .*recorded an issue' crash='Fatal error|\*\*\* Program crashed|^Thread .* crashed:' cause
    cause="$(grep --text -E -A 4 "$failed_test|$crash" "$log" | grep --text -v -E '^(◇|✔|➜|--)')" ||
        # The compiler repeats an error for each file of a batch.
        cause="$(grep --text -E '^[^ ].*:[0-9]+:[0-9]+: error: ' "$log" | sort --unique)" ||
        cause="$(tail -n 15 "$log")"
    # The log does not outlive a CI machine. Elsewhere, lines are cut, because a failed test may print a whole file on one.
    if [[ -n ${CI:-} ]]; then printf '%s\n' "$cause"; else sed -E 's/^(.{400}).+/\1…/; 40q' <<<"$cause"; fi
}

progress=''
if [[ -t 2 && ${TERM:-dumb} != dumb ]]; then
    show_progress >&2 &
    progress=$!
    trap 'kill "$progress" 2>/dev/null || true' EXIT
else
    printf '%s ... ' "$title" >&2
fi

status=0
"$@" >>"$log" 2>&1 || status=$?

exec >&2
if [[ -n $progress ]]; then
    kill "$progress" 2>/dev/null || true
    wait "$progress" || true
    printf '\r\e[2K%s ... ' "$title"
fi
if ((status == 0)); then
    printf 'done in %s\n' "$(elapsed)"
else
    printf 'FAILED with exit code %d\n' "$status"
    print_cause
    printf 'Log: %s\n' "$log"
fi
exit "$status"
