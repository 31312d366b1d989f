// The files beside a block's records, which 0.3.0 ignores: its playbook, so that the playbook notices if it loses the block, and its users' groups.

import { ORIGIN, type PruneContext } from '../../model/flow/pruning.ts';
import type { Task } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { Recorded } from './departures.ts';
import { hashName } from './items.ts';
import { groupsPrefix, membershipsOf, membershipText, usersIn } from './memberships.ts';
import { parseRecords, type RecordFiles, type Records } from './records.ts';

/** A block in a step. */
export interface NotedBlock {
  readonly name: string;
  readonly tasks: readonly Task[];
  readonly state: Records;
}

/** The notes of the blocks in one step. Below level 4, they are only sent with other changes. */
export class Notes {
  /** Those that differ on the host. */
  readonly changes = new Map<string, string | undefined>();
  readonly #context: PruneContext;

  constructor(context: PruneContext) {
    this.#context = context;
  }

  /** @param follows as in the origin; false if the block lists no resource */
  update({ name, tasks, state }: NotedBlock, follows: string | undefined | false): void {
    const { host, origin } = this.#context;
    for (const each of membershipsOf(groupsPrefix(name, host), tasks, state))
      this.#set(each.file, membershipText(each), state);
    if (follows !== false) this.#set(originFile(name, host), JSON.stringify({ ...origin, follows }), state);
  }

  /** Writes the notes that concern a task. It starts no program, because it precedes each change of a first run. */
  before(block: string, task: Task): Script {
    const { host } = this.#context;
    const users = membershipsOf(groupsPrefix(block, host), [task], { files: new Map() });
    const writes = [originFile(block, host), ...users.map(({ file }) => file)].map((file) => {
      const text = this.changes.get(file);
      return text !== undefined && sh`printf '%s\n' ${text} >"$records"/${file}`;
    });
    return lines(...writes);
  }

  /**
   * Names the groups that no task lists any more.
   * @param all the tasks of the step
   * @param leaving the resources that no task manages any more
   */
  async reportGroups(
    { name, tasks, state }: NotedBlock,
    all: readonly Task[],
    leaving: readonly Recorded[],
  ): Promise<void> {
    const { host, keeps, predicted, otherTasks } = this.#context;
    const isLeaving = (user: string) =>
      leaving.some(([, { type, want }]) => type === 'user' && want['name'] === user);
    const found = membershipsOf(groupsPrefix(name, host), tasks, state).filter(
      ({ user, kept }) => kept.length > 0 && !isLeaving(user),
    );
    const users = found.length > 0 ? usersIn([...all, ...((await otherTasks()) ?? [])]) : [];
    for (const each of found) {
      const own = users.filter((user) => user.name === each.user);
      const kept = each.kept.filter((group) => !own.some(({ groups }) => groups?.includes(group)));
      this.#set(each.file, membershipText({ ...each, kept }), state);
      // The host may still have the groups that a task removes.
      const isPending = own.some(({ onlyGroups }) => onlyGroups) && (predicted || each.listed.length === 0);
      const text = `user ${each.user} stays in ${kept.join(', ')}, which has left its groups: give its task groups and onlyGroups: true, or run gpasswd -d on the host`;
      if (kept.length > 0 && !isPending) keeps(name, text);
    }
  }

  #set(file: string, text: string | undefined, { files }: Records): void {
    if (files.get(file) === text) this.changes.delete(file);
    else this.changes.set(file, text);
  }
}

export function originFile(block: string, host: string): string {
  return `${block}/${ORIGIN}${hashName(host)}`;
}

/** The block's origins for hosts that have no record in it. */
export function staleOrigins(block: string, files: RecordFiles): readonly string[] {
  const own = new Map([...files].filter(([file]) => file.startsWith(`${block}/`)));
  const needed = new Set([...parseRecords(own).values()].map(({ host }) => originFile(block, host)));
  return [...own.keys()].filter((file) => file.includes(`/${ORIGIN}`) && !needed.has(file));
}
