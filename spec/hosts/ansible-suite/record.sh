#!/bin/bash
# Replaces ansible-playbook on a target's PATH. It runs the program in SUITE_SIDE and records the invocation in SUITE_RECORDS.
set -u
record=$SUITE_RECORDS/$(find "$SUITE_RECORDS" -name '*.args' | wc -l)
echo "$*" >"$record.args"
PATH=${PATH//\/opt\/suite\/bin:/}
if [ "$SUITE_SIDE" = ansible ]; then
  ansible-playbook "$@"
else
  TS_PLAY_JOURNAL=$record.journal /opt/ts-play/node /opt/ts-play/lib/bin.mjs "$@" --output ansible
fi >"$record.stdout" 2>"$record.stderr"
code=$?
echo "$code" >"$record.code"
cat "$record.stderr" >&2
cat "$record.stdout"
exit "$code"
