import type { Notices } from '../../../host/payloads.ts';
import type { HostSession } from '../../../host/session.ts';
import { lines } from '../../../util/sh.ts';
import type { Admission } from '../leases/admission.ts';

/** What a feature adds to a shell on a host. */
export interface SessionHooks {
  /** Its script is part of the shell's first payload, so it costs no round trip. Each feature gets all notices. */
  readonly notices?: Partial<Notices>;
  /** Awaited before anything else uses the shell. */
  readonly opened?: ((session: HostSession) => Promise<void>) | undefined;
  /** Awaited before a change takes or uses a lease. */
  readonly beforeLease?: ((admission: Admission) => Promise<void>) | undefined;
  /** Awaited before each change. */
  readonly beforeChange?: (() => Promise<void>) | undefined;
}

/** One script for all, each of which gets all notices. */
export function joinNotices(all: readonly Partial<Notices>[]): Notices {
  return {
    script: lines(...all.map(({ script }) => script)),
    onNotice(text) {
      for (const each of all) each.onNotice?.(text);
    },
  };
}

/** Awaits the hooks in order. Undefined if there is none. */
export function oneByOne<Args extends readonly unknown[]>(
  hooks: readonly (((...given: Args) => Promise<void>) | undefined)[],
): ((...given: Args) => Promise<void>) | undefined {
  if (!hooks.some(Boolean)) return undefined;
  return async (...given) => {
    for (const hook of hooks) await hook?.(...given);
  };
}
