import { defineTask } from '../../model/define-task.ts';
import type { TaskType } from '../../model/task.ts';
import { fromUser, verdictOf } from '../../model/user-pipes.ts';
import type { Script } from '../../util/sh.ts';
import type { PositiveNumber } from '../../util/shapes/scalars.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { SHAPES } from '../support/argument-shapes.ts';

/** The task runs all notified handlers, and then polls the condition until it is true. */
export interface UntilWant {
  /** The condition in words, such as `the queue is synchronised`. */
  readonly that: string;
  /** A read-only script. */
  readonly probe: Script;
  /** Receives the result of `probe`. Return `true` to stop waiting, or a message that says what is still missing. */
  readonly holds: (reply: Reply) => true | string;
  /** The timeout in seconds. */
  readonly within: PositiveNumber;
  /** Seconds between attempts. Default 1. */
  readonly every?: PositiveNumber | undefined;
  /** Advice to show after a timeout. */
  readonly next?: string | undefined;
}

export const untilType: TaskType<UntilWant, Reply> = {
  name: 'until',
  argumentShape: SHAPES.UntilWant,
  title: ({ that }) => `wait until ${that}`,
  wait: ({ within, every = 1, next }) => ({ within, every, next }),
  fact: ({ that, probe }) => ({ name: that, script: fromUser(probe), parse: (reply) => reply }),
  diff(reply, { holds }) {
    const verdict = verdictOf(holds, reply);
    return verdict === true ? [] : [{ what: verdict }];
  },
  apply() {
    throw new Error('a wait changes nothing');
  },
};

/**
 * Waits until a condition is true.
 * @example
 * until({
 *   that: 'port 8080 is open',
 *   probe: sh`ss -Hltn sport = :8080`,
 *   holds: ({ stdout }) => stdout !== '' || 'nobody listens',
 *   within: 60,
 * })
 */
export const until = defineTask(untilType);
