#!/bin/sh
# Reports each new cause of `chasqui why` once, and again when it reaches a further queue. Also reports a broker that
# does not respond. Run it every minute, as docs/production.md#without-prometheus shows.
# Usage: report-causes.sh [COMMAND ...]. The command gets each report on stdin. Without one, reports go to stdout.
# If the command fails, the next run repeats the report.
set -eu
[ $# -gt 0 ] || set -- cat
# This directory has one file for each reported cause and queue. To watch several brokers, give each its own XDG_STATE_HOME.
reported=${XDG_STATE_HOME:-$HOME/.local/state}/chasqui-reported-causes
mkdir -p "$reported"

# In a pipe, the command prints each cause as a line of JSON, and an error as text.
if ! output=$(chasqui why --count 500 2>&1); then
  [ -e "$reported/no-answer" ] || printf 'Cannot ask the broker.\n%s\n' "$output" | "$@"
  touch "$reported/no-answer"
  exit 0
fi
rm -f "$reported/no-answer"

group='"kind":"(queue|subscription)","name":"[^"/]*"'
text_field=',"[a-z]+":"([^"\\]|\\.)*"'
in_trouble='"severity":"(failure|warning)"'
# A device that sleeps without DISCONNECT always has this cause, so alerts.yaml leaves it out too.
may_be_normal='"kind":"keep_alive_missed"'

# Prints one name for a cause, and one for each of its queues and subscriptions that is in trouble.
troubles_of() {
  echo "$1"
  chasqui why "$1" 2>/dev/null |
    grep -oE "$group($text_field)*,$in_trouble" |
    awk -F '"' -v id="$1" '{ print id "." $4 "." $8 }'
}

for id in $(printf '%s\n' "$output" | grep -E "$in_trouble" | grep -vF "$may_be_normal" | cut -d '"' -f 4); do
  troubles=$(troubles_of "$id")
  for trouble in $troubles; do
    [ ! -e "$reported/$trouble" ] || continue
    # The cause may have ended in the meantime.
    report=$(chasqui why "$id" --table 2>/dev/null) || continue 2
    printf '%s\n' "$report" | "$@"
    break
  done
  for trouble in $troubles; do
    : >"$reported/$trouble"
  done
done

# A cause is forgotten only after an hour, because it may be gone for a moment, as after a restart of the broker.
find "$reported" -type f -mmin +60 -delete
