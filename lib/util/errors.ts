import { brandClass } from './brand.ts';
import { Cause } from './cause.ts';
import { ownPlace } from './stack.ts';
import { CODE, excerpt } from './text/excerpt.ts';
import { someOf } from './text/some-of.ts';

/** Errors beyond this number are only counted: people correct the first ones first. */
export const MOST_ERRORS = 20;
/** How many other hosts with the same mistake are named. */
const MOST_HOSTS = 5;

/** Where an error happened, as far as it is known. Lines and columns count from 1. */
export interface Place {
  readonly host?: string | undefined;
  readonly role?: string | undefined;
  readonly step?: string | undefined;
  readonly task?: string | undefined;
  readonly file?: string | undefined;
  readonly line?: number | undefined;
  readonly column?: number | undefined;
}

/**
 * The kinds of errors that can end a run.
 * `input`: found before any host was contacted (exit 1). `failed`: happened on a host (exit 2).
 * `unreachable`: the connection to a host failed or was lost (exit 4). `aborted`: Ctrl-C (exit 130).
 */
export type Kind = 'input' | 'failed' | 'unreachable' | 'aborted';

/** The stable name of an error's cause. An error without a more specific code has its kind as the code. */
export type ErrorCode =
  | Kind
  | 'connection-refused'
  | 'connection-timeout'
  | 'connection-lost'
  | 'unknown-host'
  | 'login-refused'
  | 'password-refused'
  | 'host-key-changed'
  | 'host-key-rejected'
  | 'no-common-algorithm'
  | 'connection-settings'
  | 'become-failed'
  | 'locked'
  | 'task-timeout'
  | 'gate-failed'
  | 'drift'
  | 'orphaned-handler'
  | 'outdated-module'
  | 'no-worker';

/** What a failed `compose` task has done: it has changed no container, or a service may be down. */
export type Impact = 'none' | 'outage';

/** The parts of a {@link PlayError}, as plain data. */
export interface Trouble {
  readonly kind: Kind;
  /** Default: the kind. */
  readonly code?: ErrorCode | undefined;
  readonly impact?: Impact | undefined;
  /** What went wrong: one clause without a full stop. */
  readonly what: string;
  readonly where?: Place | undefined;
  /** Why, as far as it is known: what the host answered, often several lines. */
  readonly why?: string | undefined;
  /** What to type or to change next. */
  readonly next?: string | undefined;
  readonly cause?: unknown;
  /** More hosts with the same mistake in their input. */
  readonly otherHosts?: readonly string[] | undefined;
  /** More mistakes in the input, which were found together with this one. */
  readonly others?: readonly PlayError[] | undefined;
}

/**
 * The library's error class, with the fields `what`, `where`, `why` and `next`. An error of another copy of the library
 * is an instance, too.
 */
export class PlayError extends Error {
  override readonly name = 'PlayError';
  readonly kind: Kind;
  declare readonly code?: ErrorCode | undefined;
  /** Set if the task knows what its failure has done. */
  declare readonly impact?: Impact | undefined;
  readonly what: string;
  readonly where: Place;
  readonly why: string | undefined;
  readonly next: string | undefined;
  /** More hosts with the same mistake in their input. */
  readonly otherHosts: readonly string[] | undefined;
  /** More mistakes in the input, which were found together with this one. */
  readonly others: readonly PlayError[] | undefined;

  constructor(trouble: Trouble) {
    super(trouble.what, trouble.cause === undefined ? undefined : { cause: trouble.cause });
    this.kind = trouble.kind;
    this.code = trouble.code ?? trouble.kind;
    if (trouble.impact) this.impact = trouble.impact;
    this.what = trouble.what;
    this.where = trouble.where ?? {};
    this.why = trouble.why;
    this.next = trouble.next;
    this.otherHosts = trouble.otherHosts;
    this.others = trouble.others;
  }

  /** The same error, with the caller's place added; parts that the error has already win. */
  at(place: Place): PlayError {
    const others = this.others?.map((other) => other.at(place));
    return new PlayError({ ...this.toTrouble(), where: { ...place, ...known(this.where) }, others });
  }

  /** Its parts, to make another error from. */
  toTrouble(): Trouble {
    return {
      kind: this.kind,
      // The default must follow the kind of the new error.
      ...(this.code !== this.kind && typeof this.code === 'string' && { code: this.code }),
      ...(this.impact && { impact: this.impact }),
      what: this.what,
      where: this.where,
      why: this.why,
      next: this.next,
      cause: this.cause,
      ...(this.otherHosts && { otherHosts: this.otherHosts }),
      ...(this.others && { others: this.others }),
    };
  }
}

brandClass(PlayError, 'error');

export function causeOf(thrown: unknown): Cause | undefined {
  return isError(thrown) && thrown.cause instanceof Cause ? thrown.cause : undefined;
}

/** Creates an error for invalid user input. */
export function inputError(what: string, rest: Omit<Trouble, 'kind' | 'what'> = {}): PlayError {
  return new PlayError({ kind: 'input', what, ...rest });
}

/** Creates an error for something that has failed on a host. */
export function failedError(what: string, rest: Omit<Trouble, 'kind' | 'what'> = {}): PlayError {
  return new PlayError({ kind: 'failed', what, ...rest });
}

/** Creates an error for a connection that has failed or was lost. */
export function unreachableError(what: string, rest: Omit<Trouble, 'kind' | 'what'> = {}): PlayError {
  return new PlayError({ kind: 'unreachable', what, ...rest });
}

/**
 * Wraps any thrown value, so that every error that leaves the library is a {@link PlayError}. An error that the code of a
 * playbook or a role threw gets the place in that code.
 */
export function asPlayError(thrown: unknown, kind: Kind, where: Place = {}): PlayError {
  if (thrown instanceof PlayError) return thrown.at(where);
  const error = isError(thrown) ? thrown : new Error(String(thrown));
  return new PlayError({ kind, what: error.message, where: { ...ownPlace(error), ...where }, cause: error });
}

/** Like {@link asPlayError}, but a `PlayError` of another kind becomes an input error, too. */
export function asInputError(thrown: unknown, where?: Place): PlayError {
  return new PlayError({ ...asPlayError(thrown, 'input', where).toTrouble(), kind: 'input' });
}

/** The error and its `others`, each by itself. */
export function errorsIn(error: PlayError): readonly PlayError[] {
  const { others } = error;
  return others ? [new PlayError({ ...error.toTrouble(), others: undefined }), ...others] : [error];
}

/** `instanceof` misses errors of another realm, as in Jest. `Error.isError` misses the errors that older libraries build from a prototype. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value);
}

/** The message of any thrown value. */
export function messageOf(thrown: unknown): string {
  return isError(thrown) ? thrown.message : String(thrown);
}

/** The code of an error of the system, such as `ENOENT`. */
export function codeOf(thrown: unknown): unknown {
  return isError(thrown) && !(thrown instanceof PlayError) && 'code' in thrown ? thrown.code : undefined;
}

/** `file:line:column`, as far as they are known. */
export function filePlace({ file, line, column }: Place): string {
  return [file, line, line === undefined ? undefined : column].filter((part) => part !== undefined).join(':');
}

/** The known parts of a place, in words. */
export function describePlace(place: Place): string {
  const { host, role, step, task } = place;
  const parts = [
    host && `host ${host}`,
    role && `role ${role}`,
    step && `step "${step}"`,
    task && `task "${task}"`,
  ];
  return [...parts, filePlace(place)].filter(Boolean).join(', ');
}

/**
 * The line of the file that an error is about, with a caret; undefined if there is none. The places of later errors may be
 * files of a host, so that only playbooks and roles are shown.
 */
export function sourceLine({ kind, where }: PlayError): string | undefined {
  return kind === 'input' || CODE.test(where.file ?? '') ? excerpt(where) : undefined;
}

/**
 * Formats an error for display, with its location, cause and advice. For a mistake in a file, the line of the file is
 * shown with a caret. Its `others` follow, and then their number.
 */
export function formatError(error: PlayError | Omit<PlayError, 'code'>): string {
  const all = errorsIn(error);
  if (all.length === 1) return formatOne(error);
  const cut = all.length > MOST_ERRORS ? `; the first ${MOST_ERRORS} are shown` : '';
  return [...all.slice(0, MOST_ERRORS).map(formatOne), `${all.length} errors${cut}`].join('\n\n');
}

function formatOne(error: PlayError): string {
  const where = describePlace(error.where);
  const lines = [error.what];
  if (where) lines.push(`  at: ${where}`);
  const source = sourceLine(error);
  if (source !== undefined) lines.push(source.replaceAll(/^/gm, '       '));
  if (error.why) lines.push(`  why: ${indent(error.why)}`);
  if (error.next) lines.push(`  next: ${indent(error.next)}`);
  if (error.otherHosts) lines.push(`  also for: ${someOf(error.otherHosts, MOST_HOSTS)}`);
  return lines.join('\n');
}

function indent(text: string): string {
  return text.trimEnd().replaceAll('\n', '\n       ');
}

function known(place: Place): Place {
  return Object.fromEntries(Object.entries(place).filter(([, value]) => value !== undefined));
}

/** The message of a thrown value, which need not be an Error. */
export function reasonOf(thrown: unknown): string {
  if (isError(thrown)) return thrown.message || thrown.name;
  if (
    typeof thrown === 'object' &&
    thrown !== null &&
    'message' in thrown &&
    typeof thrown.message === 'string'
  )
    return thrown.message;
  return `${named(thrown)} was thrown, which is not an Error: its line is unknown`;
}

/** A short description of a value; the content of an object may be secret. */
function named(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'function') return 'a function';
  return typeof value === 'object' && value !== null ? 'an object' : String(value);
}
