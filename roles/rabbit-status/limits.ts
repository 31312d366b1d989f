import { BACKEND, isServiceBackend } from '../domain/haproxy/names.ts';
import { type Problem, withStep } from './causes.ts';
import type { Seen } from './seen.ts';

/** One problem for each HAProxy frontend that accepts no more connections. */
export function fullFrontends({ fronts }: Seen): readonly Problem[] {
  return [...fronts].flatMap(([host, { full = [] }]) =>
    full.map(({ frontend, limit }) =>
      withStep(
        `HAProxy of ${host} has reached its limit of ${limit} connections for ${frontend}, so new clients wait`,
        `close connections, or raise ${settingOf(frontend)}`,
      ),
    ),
  );
}

function settingOf(frontend: string): string {
  if (frontend === BACKEND) return 'haproxy_maxconn';
  return isServiceBackend(frontend) ? 'haproxy_service_maxconn' : "the frontend's maxconn";
}
