import type { Phase } from '../../../host/change-sequence.ts';
import type { Applied } from '../../../host/session-options.ts';
import type { Task } from '../../../model/task.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import type { Progress } from '../progress.ts';

export interface Member {
  /** Its position in the host's list. */
  index: number;
  readonly task: Task;
  readonly progress: Progress;
  /** The task group that it shares with other tasks. */
  group?: TaskGroup | undefined;
}

/**
 * Adjacent tasks that share a round trip. The host runs them in order, and may stop after any of them. Each task still takes its
 * own turn in the main loop, where it reads its replies as soon as they arrive.
 */
export class TaskGroup {
  readonly members: readonly Member[];
  readonly ended: Promise<Applied>;
  /** The members that have taken their turn, and may have changed something. */
  readonly applied = new Set<Member>();
  readonly #replies = new Map<string, Reply>();
  /** Output of members whose turn has not come. */
  readonly #held: Parameters<TaskGroup['print']>[] = [];
  #wake = () => {};

  /** @param send runs the members' script, and passes its output to `put` and `print` */
  constructor(members: readonly Member[], send: (group: TaskGroup) => Promise<Applied>) {
    this.members = members;
    if (members.length > 1) for (const member of members) member.group = this;
    this.ended = send(this);
  }

  put(phase: Phase, index: number, reply: Reply): void {
    this.#replies.set(`${phase}.${index}`, reply);
    this.#wake();
  }

  print(index: number, stream: 'stdout' | 'stderr', line: string): void {
    const member = this.members.find((each) => each.index === index);
    if (member && this.applied.has(member)) member.progress.line(stream, line);
    else this.#held.push([index, stream, line]);
  }

  /** Whether the host has found the state for which the member was sent, and so has started its change. */
  hasReached({ index }: Member): boolean {
    return this.#replies.has(`found.${index}`);
  }

  /** The answer to a member's probe, before or after its change. */
  probed(member: Member): Promise<Reply | undefined> {
    return this.#reply(`${this.applied.has(member) ? 'left' : 'found'}.${member.index}`);
  }

  /** Shows the output of a member's change, and waits for its reply. */
  take(member: Member): Promise<Reply | undefined> {
    this.applied.add(member);
    for (const line of this.#held.splice(0)) this.print(...line);
    return this.#reply(`apply.${member.index}`);
  }

  /** Lets the remaining members run by themselves. */
  release(): void {
    for (const member of this.members) member.group = undefined;
  }

  /** Undefined if the task group has ended without this reply. @throws the error of the task group in that case */
  async #reply(key: string): Promise<Reply | undefined> {
    const { promise: arrived, resolve } = Promise.withResolvers<void>();
    this.#wake = () => void (this.#replies.has(key) && resolve());
    this.#wake();
    await Promise.race([arrived, this.ended]);
    return this.#replies.get(key);
  }
}
