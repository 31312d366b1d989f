import type { Cut } from '../../../host/look.ts';
import type { ApplyOptions } from '../../../host/session-options.ts';
import type { CallMode } from '../../../model/call.ts';
import type { Reply } from '../../../model/fact.ts';
import { PlayError } from '../../../util/errors.ts';
import type { Answers } from '../answers.ts';
import { interruptedApply } from '../failures.ts';
import { CallAnswers } from './call-answers.ts';
import { type Member, type Members, scriptOf, unansweredCall } from './members.ts';

type End = { readonly reply: Reply | Cut } | { readonly thrown: unknown };

/** Calls that run on their host. Their tasks take the answers in order, as soon as each is there. */
export class SentCalls {
  readonly members: Members;
  /** The members that have changed something, or may have. */
  readonly touched = new Set<Member>();
  readonly #answers = new CallAnswers();
  readonly #end: Promise<End>;
  #taken = 0;

  constructor(
    members: Members,
    mode: CallMode,
    answers: Answers,
    options: Pick<ApplyOptions, 'before' | 'onLine'>,
  ) {
    this.members = members;
    this.#end = this.#send(mode, answers, options).then(
      (reply) => ({ reply }),
      (thrown: unknown) => ({ thrown }),
    );
  }

  /** The member whose answer is the next. */
  get next(): Member | undefined {
    return this.members[this.#taken];
  }

  /** Waits for the end of the script. @returns false if it is not known how far it has come */
  async hasEnded(): Promise<boolean> {
    return 'reply' in (await this.#end);
  }

  /**
   * The next answer. Undefined if the script has ended in good order before that call.
   * @throws PlayError if the call has no answer, but may have run
   */
  async take({ task }: Member): Promise<string | undefined> {
    const place = this.#taken;
    this.#taken += 1;
    const answer = await this.#answers.at(place, this.#end);
    if (answer !== undefined) return answer;
    const end = await this.#end;
    if ('thrown' in end) throw this.#withLater(interruptedApply(end.thrown, task));
    if (place > 0 && typeof end.reply === 'object' && end.reply.code === 0) return undefined;
    throw unansweredCall(end.reply, task);
  }

  #withLater(thrown: unknown): unknown {
    const later = this.members.slice(this.#taken).map(({ task }) => `"${task.title}"`);
    if (!(thrown instanceof PlayError) || later.length === 0) return thrown;
    // Other errors, such as that of a busy host, come before the script begins.
    if (thrown.kind !== 'unreachable' && !thrown.why?.includes('may be incomplete')) return thrown;
    const why = [thrown.why, `these were sent with it, and may have run, too: ${later.join(', ')}`];
    return new PlayError({ ...thrown.toTrouble(), why: why.filter(Boolean).join('\n') });
  }

  async #send(
    mode: CallMode,
    answers: Answers,
    options: Pick<ApplyOptions, 'before' | 'onLine'>,
  ): Promise<Reply | Cut> {
    const [{ index, task }] = this.members;
    const reply = await answers.change(index, (this.members.at(-1)?.index ?? index) + 1, {
      ...options,
      title: task.title,
      apply: { script: scriptOf(this.members, mode) },
      as: task.options.as,
      timeLimit: task.options.timeLimit,
      series: {
        parts: [],
        changeCount: this.members.length,
        take: (id, stream, _, raw) => id === 'apply' && stream === 'stdout' && this.#answers.take(raw),
      },
    });
    if (reply === 'outdated') return this.#send(mode, answers, options);
    // With `--follow`, it can be the reply of another run.
    if (typeof reply === 'object') this.#answers.complete(reply.stdout);
    const needs = this.#answers.needs(mode.needs);
    return needs ? this.#send({ ...mode, needs }, answers, { ...options, before: undefined }) : reply;
  }
}
