import { sh, type Task, until } from '../../lib/index.ts';
import { CHECK } from '../domain/keepalived/check-script.ts';
import { ALWAYS } from '../domain/rolling/sequence.ts';

/** Waits until Keepalived's check succeeds. While it fails, the host can't hold a virtual IP. */
export function checkPasses(host: string): Task {
  return until(
    {
      that: `Keepalived's check of HAProxy passes on ${host}`,
      probe: sh`timeout 3 ${CHECK} haproxy 2>&1`,
      holds: ({ code, stdout }) =>
        code === 0 || stdout.split('\n').at(-1) || 'HAProxy does not report that it is healthy',
      within: 5,
      next: 'check that HAProxy runs, and that keepalived_check_port is unset or equal to haproxy_health_port',
    },
    ALWAYS,
  );
}
