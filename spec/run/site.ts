import type { Connection } from '../../lib/connection/connection.ts';
import { parseInventory } from '../../lib/inventory/load.ts';
import { run } from '../../lib/job/run.ts';
import type { Play } from '../../lib/model/play.ts';
import type { RunEvent } from '../../lib/model/results/events.ts';
import { defineRole } from '../../lib/model/role.ts';
import type { Step } from '../../lib/model/step.ts';
import type { RunOptions } from '../../lib/run/options.ts';
import type { RunResult } from '../../lib/run/run.ts';
import type { ScriptAnswer } from '../../lib/testing/scripted-host.ts';
import type { SentPart } from '../../lib/testing/sent-payload.ts';
import { PlayError } from '../../lib/util/errors.ts';
import { ThingHost } from './things.ts';

/** The hosts of the play. */
export const names = ['h1', 'h2', 'h3'];
export const inventory = parseInventory(
  'all: {children: {web: {hosts: {h1: , h2: , h3: }}, rest: {hosts: {h9: }}}}',
  'hosts.yml',
);

export type Override = (
  host: string,
  part: SentPart,
) => ScriptAnswer | undefined | Promise<ScriptAnswer | undefined>;

/** Runs plays on simulated hosts, and records all events. */
export class Site {
  readonly hosts = new Map<string, ThingHost>();
  readonly connected: string[] = [];
  readonly events: RunEvent[] = [];
  readonly #override: Override;
  readonly #refuse: readonly string[];

  constructor(override: Override = () => undefined, refuse: readonly string[] = []) {
    this.#override = override;
    this.#refuse = refuse;
  }

  host(name: string): ThingHost {
    const host = this.hosts.get(name) ?? new ThingHost({}, (part) => this.#override(name, part));
    this.hosts.set(name, host);
    return host;
  }

  run(plays: readonly (Partial<Play> | undefined)[], options: Partial<RunOptions> = {}): Promise<RunResult> {
    const full = plays.map((play, i): Play => ({ name: `p${i + 1}`, hosts: 'web', ...play }));
    return run(
      { plays: full },
      {
        inventory,
        onEvent: (event) => void this.events.push(event),
        // A simulated host does not keep a running script.
        reconnectSeconds: 0,
        connect: async ({ name }): Promise<Connection> => {
          this.connected.push(name);
          if (this.#refuse.includes(name)) throw new PlayError({ kind: 'unreachable', what: 'no route' });
          return this.host(name);
        },
        ...options,
      },
    );
  }

  of<T extends RunEvent['type']>(type: T): Extract<RunEvent, { type: T }>[] {
    return this.events.filter((event): event is Extract<RunEvent, { type: T }> => event.type === type);
  }
}

/** A role with these steps and a variable for a password. */
export function role(name: string, ...steps: Step<{ readonly r_password?: unknown }>[]) {
  return defineRole({
    name,
    description: 'd',
    prefix: 'r_',
    vars: {
      type: 'object',
      additionalProperties: false,
      properties: { r_password: { type: 'string', format: 'secret', description: 's' } },
    },
    steps: steps as never,
  });
}
