# shellcheck shell=bash
# Runs named steps side by side, and sums them up. `.ci/run` and `tests/interop/run` source this file.
# A step that fails does not stop the others. A script that another one starts adds its steps to the same run.

lanes=()

# run_steps FUNCTION [--full | --soak MINUTES] [--list | NAME…]: calls FUNCTION, which calls `step` and `full_step`.
run_steps() {
    local steps=$1
    shift
    if [[ ${STEPS_FOLDER-} ]]; then
        "$steps"
        return
    fi

    export STEPS_FULL='' STEPS_WANTED STEPS_FOLDER STEPS_START=$EPOCHSECONDS
    if [[ ${1-} == --full ]]; then
        STEPS_FULL=--full
        shift
    elif [[ ${1-} == --soak ]]; then
        [[ ${2-} =~ ^[1-9][0-9]*$ ]] || { echo '--soak takes a number of minutes, such as 30' >&2; exit 2; }
        # Each lane has four campaigns.
        export STEPS_SOAK_SECONDS=$(($2 * 60 / 4))
        shift 2
    fi
    STEPS_WANTED=$*
    STEPS_FOLDER=$(mktemp -d)
    trap 'rm -rf "$STEPS_FOLDER"' EXIT
    touch "$STEPS_FOLDER"/{ended,failed}

    export STEPS_LOGS
    STEPS_LOGS=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)/target/logs
    mkdir -p "$STEPS_LOGS"

    "$steps"
    [[ $STEPS_WANTED == --list ]] || sum_up
}

# Calls a function beside others in a whole run, and at once if steps are named.
lane() {
    if [[ $STEPS_WANTED ]]; then
        "$@"
    else
        start_lane "$@" &
        lanes+=($!)
    fi
}

start_lane() {
    # Bash lets a background job ignore SIGINT, which the tests send to our programs.
    trap - INT QUIT
    lanes=()
    "$@"
}

# Waits for the lanes. One that has failed has left steps out.
join_lanes() {
    local lane
    for lane in "${lanes[@]}"; do
        wait "$lane" || step "lane-$lane" false
    done
}

# From here on, this lane takes only the CPU that the others leave.
give_way() {
    [[ $STEPS_WANTED ]] || renice -n 10 -p "$BASHPID" >/dev/null || true
}

# A step that runs only with --full, or by its name.
full_step() {
    if [[ $STEPS_WANTED == --list ]]; then
        echo "$1 (only with --full)"
    elif [[ $STEPS_FULL || " $STEPS_WANTED " == *" $1 "* ]]; then
        step "$@"
    fi
}

# step NAME COMMAND…: the name `kafka` also selects `kafka/proxy`.
step() {
    local start=$SECONDS status result=ok cpu line TIMEFORMAT='%0U + %0S'
    current_step=$1
    shift
    [[ $STEPS_WANTED != --list ]] || echo "$current_step"
    [[ ! $STEPS_WANTED || " $STEPS_WANTED " =~ \ ($current_step|${current_step%/*})\  ]] || return 0

    # `time` counts each child that ends meanwhile. The subshell has no other children than the step.
    set +e
    (time logged "$@") 2>"$STEPS_FOLDER/${current_step//\//-}.cpu"
    status=$?
    set -e
    cpu=$(($(tail -n 1 "$STEPS_FOLDER/${current_step//\//-}.cpu")))

    if ((status)); then
        result=FAILED
    elif has_skipped "$current_step"; then
        result=skip
    fi
    printf -v line '%-6s %5d s, %5d s of CPU  %s' "$result" $((SECONDS - start)) "$cpu" "$current_step"
    echo "$line" >>"$STEPS_FOLDER/ended"
    if ((status)); then
        echo "$current_step" >>"$STEPS_FOLDER/failed"
        [[ $STEPS_WANTED ]] || line+=$'\n'$(last_words "$current_step" 60)
    fi
    printf '[%2d:%02d] %s\n' $(((EPOCHSECONDS - STEPS_START) / 60)) $(((EPOCHSECONDS - STEPS_START) % 60)) "$line"
}

# rounds COMMAND…: repeats the command for a campaign's share of --soak, with a fresh seed as its last argument.
rounds() {
    local end=$((SECONDS + STEPS_SOAK_SECONDS)) seed
    while ((SECONDS < end)); do
        seed=$((SRANDOM >> 2))
        echo "fresh seed: $seed"
        "$@" "$seed"
    done
}

# The output of a named step is shown too.
logged() {
    if [[ $STEPS_WANTED ]]; then
        (set -e; "$@") </dev/null 2>&1 | tee "$(log_of "$current_step")"
    else
        (set -e; "$@") </dev/null >"$(log_of "$current_step")" 2>&1
    fi
}

# Whether the step $1 has reported that it skipped all or part of its work.
has_skipped() {
    grep -q '^skipped: ' "$(log_of "$1")"
}

log_of() {
    echo "$STEPS_LOGS/${1//\//-}.log"
}

last_words() {
    {
        tail -n "$2" "$(log_of "$1")"
        # With `--no-fail-fast`, a failed test can be far from the end.
        grep --text --max-count=3 --after-context=6 -e '^---- .* stdout ----$' "$(log_of "$1")" || true
    } | sed 's/^/    /'
    echo "    all output is in $(log_of "$1")"
}

# Ends with the last lines of each step that failed, because a CI service may show only the end.
sum_up() {
    local name failed ended skipped
    echo
    sort -k4,4nr "$STEPS_FOLDER/ended"
    awk -v seconds=$((EPOCHSECONDS - STEPS_START)) \
        '{ cpu += $4 } END { printf "in all %5d s, %5d s of CPU\n", seconds, cpu }' "$STEPS_FOLDER/ended"
    while read -r _ _ _ _ _ _ _ name; do
        sed -n -e "s|^skipped: |&$name: |p" -e "s|^fresh seed: |&$name: |p" "$(log_of "$name")"
    done <"$STEPS_FOLDER/ended"

    while read -r name; do
        last_words "$name" 15
        echo "FAILED: $name"
    done <"$STEPS_FOLDER/failed"
    for name in $STEPS_WANTED; do
        grep -qE " $name(/|$)" "$STEPS_FOLDER/ended" || { echo "no step is called $name; --list shows all"; exit 2; }
    done

    ended=$(wc -l <"$STEPS_FOLDER/ended")
    failed=$(wc -l <"$STEPS_FOLDER/failed")
    skipped=$(grep -c '^skip ' "$STEPS_FOLDER/ended" || true)
    echo "steps: $((ended - failed - skipped)) passed, $failed failed, $skipped skipped"
    ((failed == 0))
}
