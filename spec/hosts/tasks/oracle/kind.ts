import type { Script, Task } from '../../../../lib/index.ts';
import type { Random } from '../../../oracle/random.ts';

/** A task of Ansible. Arguments that are undefined are left out; none is a template. */
export interface Call {
  /** As in `copy` or `ansible.posix.mount`. */
  readonly module: string;
  readonly args: Readonly<Record<string, unknown>>;
  readonly vars?: Readonly<Record<string, unknown>>;
  readonly environment?: Readonly<Record<string, string>>;
}

/** A starting state, and the same desired state in the words of both programs. */
export interface Case {
  /** Runs with `set -e` in the empty `ROOT` of both hosts. */
  readonly given: Script;
  /** Runs in the empty folder for files of the controller. */
  readonly sources?: Script;
  readonly ansible: Call | readonly Call[];
  /** If it throws, the run counts as failed. */
  tasks(): Task | readonly Task[];
}

/** By `shows`, and by `content`, `owner`, `mode` and `xattrs` with a path in `ROOT`, as in `mode d/f`. Bytes are read as Latin-1. */
export type State = Readonly<Record<string, string>>;

export interface Result {
  readonly status: 'ok' | 'changed' | 'failed';
  readonly error: string;
}

/** One value that differs, and all that is known of its case. */
export interface Difference {
  /** `status`, or a key of the states. */
  readonly key: string;
  /** Those of the first call. */
  readonly args: Call['args'];
  readonly before: State;
  readonly ours: Result & { readonly state: State };
  readonly ansible: Result & { readonly state: State };
}

/** Recognises wanted differences. Each title must be in docs/reference/ansible-differences.md, with its reason. */
export type Deliberate = Readonly<Record<string, (difference: Difference) => boolean>>;

/** The random cases for one task type. */
export interface Kind {
  readonly name: string;
  /** Its share of all cases: about 10 for a file, and 1 if a case takes a second. */
  readonly weight: number;
  /** Runs once on both hosts. */
  readonly setup?: Script;
  /** Removes what a case leaves outside of `ROOT`. */
  readonly reset?: Script;
  /** Prints the state outside of `ROOT`. */
  readonly shows?: Script;
  readonly deliberate?: Deliberate;
  /** @param folder where `sources` runs */
  make(random: Random, folder: string): Case;
}
