#!/bin/bash
# Runs a fresh copy of an integration target inside a lab host, with the inventory and variables that ansible-test provides.
# Usage: run-target.sh ansible|ts-play TARGET
set -eu
target=$2 work=/opt/suite/work
export SUITE_SIDE=$1 SUITE_RECORDS=$work/records
export OUTPUT_DIR=$work/output INVENTORY_PATH=$work/inventory PATH=/opt/suite/bin:$PATH LC_ALL=en_US.UTF-8
export ANSIBLE_DEPRECATION_WARNINGS=false ANSIBLE_HOST_PATTERN_MISMATCH=error ANSIBLE_FORCE_HANDLERS=true
export ANSIBLE_INVENTORY=/dev/null ANSIBLE_PLAYBOOK_DIR=$work/targets/$target

# A task that times out leaves its module behind, and the target remote_tmp would find it.
rm -rf "$work" ~/.ansible/tmp
mkdir -p "$SUITE_RECORDS" "$OUTPUT_DIR" "$work/targets"
ln -s /opt/suite/targets/* "$work/targets"
rm "$work/targets/$target"
cp -a "/opt/suite/targets/$target" "$work/targets"
cat >"$INVENTORY_PATH" <<END
[testgroup]
testhost ansible_connection=local ansible_pipelining=yes ansible_python_interpreter=/usr/bin/python3
END

cd "$work/targets/$target"
command=(bash runme.sh)
if [ ! -e runme.sh ]; then
  cd "$work"
  echo "[{hosts: testhost, vars: {output_dir: $OUTPUT_DIR}, roles: [$target]}]" >"$target.yml"
  export ANSIBLE_ROLES_PATH=$work/targets
  command=(ansible-playbook "$target.yml" -i inventory)
fi
code=0
timeout --kill-after 10 1200 "${command[@]}" </dev/null >"$SUITE_RECORDS/target.log" 2>&1 || code=$?
echo "$code" >"$SUITE_RECORDS/target.code"
