import type { Part } from '../../../host/batch.ts';
import type { Answer } from '../../../host/look.ts';
import type { Applied } from '../../../host/session-options.ts';
import type { Reply } from '../../../model/fact.ts';
import { lines, sh } from '../../../util/sh.ts';
import type { Planned } from './members.ts';

/** With fewer changes, a joint script saves nothing. */
const MIN_CHANGES = 5;
const ID = 'apply.joint';

/** The first member, and those after it that one script can change. Empty if they are too few. */
export function jointMembers(members: readonly Planned[]): readonly Planned[] {
  const script = members[1]?.sent?.apply.joint?.script;
  const end = members.findIndex(({ sent }, i) => i > 0 && (!script || sent?.apply.joint?.script !== script));
  const some = end < 0 ? members : members.slice(0, end);
  return some.length > MIN_CHANGES ? some : [];
}

/**
 * A series whose changes, but for the first, are made by one script. That makes them in order, and stops at the first that it
 * can't make. The others are left to their own scripts, which tell why. The probes after the batch verify each change.
 */
export class JointSeries {
  readonly parts: readonly Part[];
  readonly changeCount: number;
  readonly #members: readonly Planned[];
  /** The indexes of the tasks whose change the joint script has made. */
  readonly #made = new Set<number>();
  #changed: number | undefined;
  #result: Promise<Applied> | undefined;

  constructor(members: readonly Planned[]) {
    const [first, ...rest] = members;
    const script = rest[0]?.sent?.apply.joint?.script(
      rest.map(({ sent }) => sent?.apply.joint?.item),
      (i, change) => {
        const before = rest[i]?.change?.before;
        return lines(before && lines(sh`(`, before, sh`)`), change, sh`echo ${rest[i]?.index ?? ''}`);
      },
    );
    this.#members = members;
    this.changeCount = members.length;
    this.parts =
      first?.change && script
        ? [
            { id: `left.${first.index}`, script: first.probe, mustPrint: first.change.expected },
            { id: ID, script: lines(sh`set -eu`, script) },
          ]
        : [];
  }

  /** Whether the joint script has made all of its changes. */
  get isWhole(): boolean {
    return this.#made.size === this.#members.length - 1;
  }

  /** Takes a line of output. @returns false if it is not of the joint script */
  take(id: string, stream: string, line: string): boolean {
    if (id === ID && stream === 'stdout' && /^\d+$/.test(line)) this.#made.add(Number(line));
    return id === ID;
  }

  /** @param applied its first answers are those of the members */
  sent(applied: Promise<Applied>): this {
    this.#result = applied;
    return this;
  }

  /** The answer to a task's probe, before or after its change. Undefined if the series has ended there. */
  async answer(index: number): Promise<Reply | undefined> {
    const at = this.#members.findIndex((member) => member.index === index);
    const after: Answer = (await this.#result)?.answers[at];
    if (index === this.#changed) return typeof after === 'object' ? after : undefined;
    const stdout = this.#members[at]?.found ?? '';
    return this.#made.has(index) ? { code: 0, stdout, stderr: '' } : undefined;
  }

  /** The result of the change of the first task, or of one that has got an answer. */
  async change(index: number): Promise<Applied['reply']> {
    this.#changed = index;
    const { reply = 'died' } = (await this.#result) ?? {};
    return this.#made.has(index) ? { code: 0, stdout: '', stderr: '' } : reply;
  }
}
