// A call is a task without a probe: a program on the host does the work, and says whether that was a change.

import type { Script } from '../util/sh.ts';
import type { Reply } from '../util/shell/reply.ts';

/**
 * @internal The part of a task in a script for many. That script runs its items in order, ends after the first failure unless it
 * only checks, and begins none after `seconds`. It prints lines of three kinds:
 * - `call= TEXT`: the answer of the next item
 * - `call+ TEXT`: the beginning of a long answer
 * - `call? NAME…`: nothing has run, because the host lacks these files
 */
export interface Call<Change> {
  /** Adjacent calls of one group can share a script. */
  readonly group: string;
  readonly item: unknown;
  /** Whether the controller must see its answer before another call begins. */
  readonly isLast: boolean;
  /** Whether it has the argument `state: absent`. */
  readonly isRemoval?: boolean;
  script(items: readonly unknown[], mode: CallMode): Script;
  read(answer: string, isCheck: boolean): Called<Change>;
  /** What `withResult` gets as `data`. */
  data(reply: Reply | undefined): unknown;
}

/** @internal How a script runs its calls. */
export interface CallMode {
  readonly isCheck: boolean;
  readonly hasDiffs: boolean;
  readonly seconds: number;
  /** The files that the host has asked for. */
  readonly needs: readonly string[];
  /** Undefined in the script that identifies a call in plans and journals. */
  readonly host?: CallHost | undefined;
}

/** @internal The host that runs a script of calls. */
export interface CallHost {
  /** Whether it is the `localhost` that no inventory has. */
  readonly isController: boolean;
  /** The user that logs in. */
  readonly login: string | undefined;
  variable(name: string): unknown;
}

/** @internal What a call has done, or would do. */
export interface Called<Change> {
  readonly reply: Reply;
  /** In check mode with diffs: its arguments, with the confidential values masked. */
  readonly arguments?: Readonly<Record<string, unknown>> | undefined;
  /** Each has `what: 'run'` and no other words, so that a plan can allow the call before its answer is known. */
  readonly changes: readonly Change[];
  readonly failure?: { readonly what: string; readonly why: string; readonly next?: string | undefined };
  /** True if it has failed before it could change anything. */
  readonly isUnstarted?: boolean;
  /** Why it has done nothing, such as a missing check mode. */
  readonly skipped?: string | undefined;
  readonly warnings: readonly string[];
}
