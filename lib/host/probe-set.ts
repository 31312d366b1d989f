import type { Probe } from '../model/fact.ts';
import type { Reply } from '../util/shell/reply.ts';
import type { Part } from './payload.ts';
import type { PayloadResult } from './shell.ts';

/** Why a script did not finish: its time limit, or the end of its shell. */
export type Cut = 'timeout' | 'died';

/** The answer to a probe; `undefined` when the script did not run. */
export type Answer = Reply | Cut | undefined;

/** A script of the payload, which answers one or more probes. */
interface ProbeScript {
  readonly part: Part;
  readonly keys: readonly string[];
  read(reply: Reply): readonly (Reply | undefined)[];
}

/** The probes of one payload. Equal probes run once, and joint probes of the same kind share one script. */
export class ProbeSet {
  readonly #keys: readonly string[];
  readonly #unknown = new Map<string, Probe>();
  #built: readonly ProbeScript[] | undefined;
  readonly #answers = new Map<string, Answer>();

  /** @param known returns the cached answer to a probe, if it is still valid */
  constructor(probes: readonly Probe[], known: (key: string) => Reply | undefined = () => undefined) {
    this.#keys = probes.map(probeKey);
    for (const [i, probe] of probes.entries()) {
      const key = this.#keys[i] ?? '';
      const answer = known(key);
      if (answer) this.#answers.set(key, answer);
      else if (!this.#unknown.get(key)?.isPrivate) this.#unknown.set(key, probe);
    }
  }

  /** Whether all answers are cached. */
  get isCached(): boolean {
    return this.#unknown.size === 0;
  }

  get #scripts(): readonly ProbeScript[] {
    this.#built ??= groups(this.#unknown).map((group, i) => toScript(String(i), group));
    return this.#built;
  }

  /** The scripts to run; empty when all answers are cached. */
  get parts(): readonly Part[] {
    return this.#scripts.map(({ part }) => part);
  }

  /** Reads the result of the payload. @returns the new replies by key */
  read(result: PayloadResult): ReadonlyMap<string, Reply> {
    const replies = new Map<string, Reply>();
    for (const { part, keys, read } of this.#scripts) {
      const reply = result.frames.reply(part.id);
      const own = reply ? read(reply) : [];
      for (const [i, key] of keys.entries()) {
        const answer = own[i];
        if (answer) replies.set(key, answer);
        this.#answers.set(key, reply ? answer : unanswered(result, part.id));
      }
    }
    return replies;
  }

  /** The answers in the order of the probes. */
  get answers(): readonly Answer[] {
    return this.#keys.map((key) => this.#answers.get(key));
  }
}

/** Why the payload did not finish. */
export function cutIn({ ending }: PayloadResult): Cut {
  return ending === 'died' ? 'died' : 'timeout';
}

function unanswered(result: PayloadResult, id: string): Answer {
  return id === result.frames.running ? cutIn(result) : undefined;
}

/** Groups the probes that share a script, in the order of their first probes. */
function groups(probes: ReadonlyMap<string, Probe>): readonly (readonly [string, Probe][])[] {
  const found = Map.groupBy(probes, ([key, { as = '', joint }]) =>
    joint ? `joint ${joint.probe.name} ${as}` : key,
  );
  return [...found.values()];
}

function toScript(id: string, group: readonly [string, Probe][]): ProbeScript {
  const [[, { script, as, joint }]] = group as readonly [[string, Probe]];
  const isPrivate = group.some(([, probe]) => probe.isPrivate);
  const keys = group.map(([key]) => key);
  if (joint === undefined || group.length === 1)
    return { part: { id, script, as, isPrivate }, keys, read: (reply) => [reply] };
  const { probe } = joint;
  const items = group.flatMap(([, each]) => (each.joint ? [each.joint.item] : []));
  return {
    part: { id, script: probe.script(items), as, isPrivate },
    keys,
    read: (reply) => probe.split(reply, items) ?? [],
  };
}

function probeKey({ script, as }: Probe): string {
  // Scripts can be long: the usual key is the code itself, not a copy. No script contains a null byte.
  return as === undefined ? script.reveal() : `${as}\0${script.reveal()}`;
}
