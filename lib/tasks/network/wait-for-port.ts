import { defineTask } from '../../model/define-task.ts';
import { lacking } from '../../model/programs.ts';
import type { TaskType } from '../../model/task.ts';
import { sh } from '../../util/sh.ts';
import type { Port, PositiveNumber } from '../../util/shapes/scalars.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { validateName } from '../support/names.ts';
import { abort, printedLines } from '../support/programs.ts';

/**
 * The task runs all notified handlers. The host then tests the port with bash or nc. If the name in `host` does not
 * resolve, the task keeps waiting, even with `state: 'closed'`.
 */
export interface WaitForPortWant {
  /** A TCP port. */
  readonly port: Port;
  /** The hostname or IP address to connect to. Default `'127.0.0.1'`. */
  readonly host?: string | undefined;
  /** The state to wait for. Default `'open'`. */
  readonly state?: 'open' | 'closed' | undefined;
  /** The timeout in seconds. Default 300. */
  readonly within?: PositiveNumber | undefined;
  /** Seconds between attempts. Default 1. */
  readonly every?: PositiveNumber | undefined;
  /** The connection timeout in seconds. Default 5. */
  readonly timeout?: PositiveNumber | undefined;
}

const LOOPBACK = '127.0.0.1';

const waitForPortType: TaskType<WaitForPortWant, string> = {
  name: 'waitForPort',
  argumentShape: SHAPES.WaitForPortWant,
  title: (want) => `wait until ${nameOf(want)} is ${want.state ?? 'open'}`,
  validate({ host = LOOPBACK }) {
    validateName('host', host, /^[\w:][\w.:%-]*$/);
  },
  wait: ({ within = 300, every = 1 }) => ({ within, every }),
  fact: ({ port, host = LOOPBACK, timeout = 5 }) => ({
    name: nameOf({ port, host }),
    script: sh`if command -v bash >/dev/null; then set -- bash -c ': <"/dev/tcp/$0/$1"'
elif command -v nc >/dev/null; then set -- nc -z
else ${abort(lacking({ name: 'bash or nc', from: 'bash' }))}; fi
if timeout ${timeout} "$@" ${host} ${port} >&2; then echo open; else echo closed; fi`,
    parse,
  }),
  diff: (now, want) => (now === (want.state ?? 'open') ? [] : [{ what: `${nameOf(want)} is ${now}` }]),
  apply() {
    throw new Error('a wait changes nothing');
  },
};

/**
 * Waits until a TCP port is open or closed.
 * @example
 * waitForPort({ host: 'db1', port: 5432, within: 60 })
 */
export const waitForPort = defineTask(waitForPortType);

/** A program that has not even tried says nothing about the port. */
function parse(reply: Reply): string {
  if (/(?:invalid|illegal|unrecognized|unknown) option|^usage:/im.test(reply.stderr))
    throw new Error(lacking({ name: 'bash, and its nc has no -z', from: 'bash' }));
  if (/\/dev\/tcp\/.*No such file/.test(reply.stderr))
    throw new Error("the host's bash was built without /dev/tcp: use until() with another program");
  if (/not known|name resolution|No address|bad address/.test(reply.stderr))
    return 'unknown: the name does not resolve';
  return printedLines(reply).join();
}

function nameOf({ port, host = LOOPBACK }: WaitForPortWant): string {
  return `port ${port} of ${host}`;
}
