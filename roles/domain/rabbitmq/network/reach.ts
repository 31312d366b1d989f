import { sh } from '../../../../lib/index.ts';

/** Seconds until a port without an answer counts as closed. */
const TIMEOUT = 3;

/**
 * Defines `reach HOST PORT`: connects to the port, and fails with the reason on stdout. It needs no tool of Erlang, because a host
 * that is going to join may not have one yet.
 */
export const defineReach = sh`reach() {
  if ! command -v bash >/dev/null; then return 0; fi
  if why=$(timeout ${TIMEOUT} bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2" 2>&1); then return 0; fi
  printf '%s\n' "\${why:-: no answer within ${TIMEOUT} s}" | sed -n '$s/.*: //p'
  return 1
}`;
