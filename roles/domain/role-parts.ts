import type { HostView } from '../../lib/index.ts';

/** Tasks that a run selects or excludes together: the tasks of one role that have the same tags. */
export interface Part {
  readonly role: string;
  readonly tags?: readonly string[];
  /** The tasks do nothing in a run whose limit excludes a host. */
  readonly needsAllHosts?: boolean;
}

export const COOKIE: Part = { role: 'erlang-cookie' };
export const BROKER_CONFIG: Part = { role: 'rabbit-config' };
export const JOIN: Part = { role: 'rabbit-join' };
export const POLICY: Part = { role: 'ha-policy' };
export const RESTARTS: Part = { role: 'rabbit-restarts' };
export const ENTITIES: Part = { role: 'rabbit-entities' };
export const HAPROXY_FIREWALL: Part = { role: 'haproxy-build' };
export const HAPROXY: Part = { role: 'haproxy-build', tags: ['config'] };
export const KEEPALIVED: Part = { role: 'keepalived-build', tags: ['config'] };
export const LEFTOVERS: Part = { role: 'rabbit-leftovers', needsAllHosts: true };

export type Status = 'selected' | 'uncertain' | 'excluded' | 'absent';

/** Whether the current run performs these tasks on a host. */
export function statusOf(host: HostView, { role, tags }: Part): Status {
  return host.selection?.().statusOf(role, tags) ?? 'absent';
}

/** For the gates of the part's own role: false if tags exclude the part. */
export function mayRun(host: HostView, part: Part): boolean {
  return statusOf(host, part) !== 'excluded';
}

/** Whether the playbook has these tasks for a host, but the run may skip them. */
export function isLeftOut(host: HostView, part: Part): boolean {
  return ['excluded', 'uncertain'].includes(statusOf(host, part));
}
