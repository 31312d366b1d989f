import { sh } from '../../util/sh.ts';
import type { StoredHandler } from '../store/format.ts';
import { type Action, PathPlan } from './paths.ts';
import type { Now, Recorded, RecordedEntry } from './read.ts';
import { type Held, handlersOf, heldBy } from './together.ts';

/** How one entry goes back. */
export interface Part {
  readonly title: string;
  readonly paths: readonly Action[];
  readonly values: readonly Action[];
  readonly handlers: readonly StoredHandler[];
}

/** How a run goes back on one host. */
export interface Plan {
  /** The last change first. */
  readonly parts: readonly Part[];
  /** What has changed since the run, and stays. */
  readonly refused: readonly string[];
  /** What the records can't take back. */
  readonly lost: readonly string[];
}

/** @param blocked for each handler that must not run, what can't go back */
export function planOf(recorded: Recorded, now: Now, blocked: ReadonlyMap<string, string> = new Map()): Plan {
  const paths = new PathPlan(recorded, now, heldBy(blocked));
  const values = new ValuePlan(recorded, now, heldBy(blocked));
  const parts = recorded.entries.toReversed().map((entry): Part => {
    const { title, count, handlers } = entry.about;
    return {
      title: `undo ${title}${count > 1 ? ` and ${count - 1} more` : ''}`,
      paths: paths.actionsOf(entry),
      values: values.actionsOf(entry),
      handlers: handlers.filter(({ name }) => !blocked.has(name)),
    };
  });
  const stay = recorded.isForced ? [] : [...paths.lost.keys(), ...values.lost.keys(), ...paths.held];
  const all = new Map([...blockedBy(recorded, stay), ...blocked]);
  if (all.size > blocked.size) return planOf(recorded, now, all);
  const listed = (...all: readonly ReadonlyMap<string, string>[]) =>
    all.flatMap((some) => [...some].map(([name, why]) => `${name}: ${why}`));
  const lost = [
    ...recorded.entries.flatMap(({ about }) => about.lost),
    ...listed(paths.lost, values.lost),
    ...paths.unlinked.map((path) => `all hard links of ${path}: it comes back as a file of its own`),
    ...(recorded.isComplete
      ? []
      : ['further changes: their records were too large, or the disk was nearly full']),
  ];
  return { parts, refused: listed(paths.refused, values.refused), lost: [...new Set(lost)] };
}

/** The handlers that these paths or values have notified, each with one of them. */
function blockedBy({ entries }: Recorded, names: readonly string[]): readonly (readonly [string, string])[] {
  return entries.flatMap((entry) =>
    names
      .filter((name) => isOf(entry, name))
      .flatMap((name) => handlersOf(entry, name).map((each) => [each.name, name] as const)),
  );
}

function isOf({ about, before, after }: RecordedEntry, name: string): boolean {
  return (
    before.nodes.has(name) ||
    after?.nodes.has(name) ||
    before.unlisted.includes(name) ||
    about.values.some((each) => each.name === name)
  );
}

/** Like {@link PathPlan}, for what is no file. */
class ValuePlan {
  readonly refused = new Map<string, string>();
  readonly lost = new Map<string, string>();
  readonly #recorded: Recorded;
  /** The values that must go back, as they are at this point of the plan. */
  readonly #due = new Map<string, { readonly sha256: string; readonly text: string }>();

  constructor(recorded: Recorded, now: Now, held: Held) {
    this.#recorded = recorded;
    const names = new Map(recorded.entries.flatMap(({ about }) => about.values).map((v) => [v.key, v.name]));
    for (const [key, name] of names) {
      const history = recorded.entries
        .filter(({ about }) => about.values.some((each) => each.key === key))
        .map(({ before, after }) => [before, after].map((states) => states?.values.get(key)?.sha256))
        .filter(([before, after]) => before === undefined || before !== after);
      const value = now.values.get(key);
      if (history.length === 0 || (value && history[0]?.[0] === value.sha256)) continue;
      if (value === undefined || history.some(([before]) => before === undefined))
        this.lost.set(name, 'it has had a secret, or could not be read');
      else if (!history.flat().includes(value.sha256)) this.refused.set(name, 'it has changed since the run');
      else {
        const [why] = recorded.entries.flatMap((entry) => (isOf(entry, name) && held(entry, name)) || []);
        if (why === undefined) this.#due.set(key, value);
        else this.refused.set(name, why);
      }
    }
  }

  actionsOf({ name: entry, about, before }: RecordedEntry): readonly Action[] {
    const { folder, copies } = this.#recorded;
    return about.values.flatMap(({ key, name, restore }) => {
      const [now, was] = [this.#due.get(key), before.values.get(key)];
      if (!now || !was || now.sha256 === was.sha256 || !copies.has(`${entry}.${key}`)) return [];
      this.#due.set(key, was);
      const change = { what: name, from: (was.text && now.text) || undefined, to: was.text || 'as before' };
      return { change, script: sh`( eval ${restore} ) <${`${folder}/${entry}.${key}`}` };
    });
  }
}
