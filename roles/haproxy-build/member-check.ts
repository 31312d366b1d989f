// `haproxy_check: member`. HAProxy's check rules have no conditions, so each check looks up its request in a table of steps, and
// variables remember the next step of each server. A broker gets one of three requests:
//
// - `api` logs in to the management API. The broker does not log it, so it is repeated for as long as it passes.
// - `amqp` logs in with AMQP, which needs no plugin.
// - `greeting` only starts an AMQP handshake. It follows each failed login, so a working broker never fails twice in a row.
//
// If another broker accepts the login after this one has stopped accepting it, this one gets no more greetings, and is down until it
// accepts a login. Backup servers can't do this: HAProxy would close the connections of the servers that they replace.

import { type HostView, type Secret, secret } from '../../lib/index.ts';
import { CHECK_USER, checkPassword } from '../domain/haproxy/check-user.ts';
import { CHECK_LOGIN } from '../domain/haproxy/paths.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { lineOf } from '../domain/settings/rabbitmq/partition-handling.ts';
import { AMQP_HEADER, ANSWER, PROXY_HEADER } from './amqp.ts';

/** One integer holds the steps of all servers of a backend, with an octal digit for each. */
export const MAX_SERVERS = 20;
const STEPS = ['first', 'api', 'afterApi', 'amqp', 'afterAmqp', 'undecided', 'outAmqp', 'outApi'] as const;

type Name = (typeof STEPS)[number];
type CheckStep = readonly [request: 'api' | 'amqp' | 'greeting', ifFailed: Name, ifPassed: Name];

/** These steps make HAProxy forget that a broker has accepted the login, because the user may be gone on all of them. */
const AFTER_FAILURE: readonly Name[] = ['afterApi', 'afterAmqp'];

/**
 * @param isAccepted whether any broker has accepted the login since the last of the steps {@link AFTER_FAILURE}
 * @param retriesApi true for one check in eight
 */
function stepsOf(isAccepted: boolean, retriesApi: boolean): Readonly<Record<Name, CheckStep>> {
  return {
    // HAProxy marks a server down if its first check fails.
    first: ['greeting', 'afterApi', 'api'],
    api: ['api', 'afterApi', 'api'],
    afterApi: ['greeting', 'undecided', 'amqp'],
    amqp: ['amqp', 'afterAmqp', retriesApi ? 'api' : 'amqp'],
    afterAmqp: ['greeting', 'undecided', 'undecided'],
    undecided: isAccepted
      ? ['api', 'outAmqp', 'api']
      : ['greeting', 'undecided', retriesApi ? 'api' : 'undecided'],
    outAmqp: ['amqp', 'outApi', 'api'],
    outApi: ['api', 'outAmqp', 'api'],
  };
}

const hex = (text: string) => Buffer.from(text).toString('hex');
const sized = (bytes: string) => (bytes.length / 2).toString(16).padStart(8, '0') + bytes;

/** The method connection.tune, with which a broker accepts a login. */
const TUNE = '000a001e';

/** A frame with the method connection.start-ok: no client properties, the mechanism, the login and the locale. */
function startOk(password: string): string {
  const login = sized(hex(`\0${CHECK_USER}\0${password}`));
  return `010000${sized(`000a000b${sized('')}05${hex('PLAIN')}${login}05${hex('en_US')}`)}ce`;
}

function requestsOf(vars: HaproxyVars, [broker]: readonly HostView[]) {
  const password = checkPassword(vars.haproxy_stats_password).reveal();
  const prefix = (broker && lineOf(broker, 'management.path_prefix')?.value) ?? '';
  const path = `/${prefix}/api/whoami`.replaceAll(/\/+/g, '/');
  const basic = Buffer.from(`${CHECK_USER}:${password}`).toString('base64');
  const get = hex(`GET ${path} HTTP/1.0\r\nAuthorization: Basic ${basic}\r\n\r\n`);
  const header = (vars.haproxy_proxy_protocol ? hex(PROXY_HEADER) : '') + AMQP_HEADER;
  const port = vars.haproxy_backend_port;
  return {
    api: { port: vars.haproxy_check_port, send: get, expect: hex(' 200 OK') },
    amqp: { port, send: header + startOk(password), expect: TUNE },
    // Each valid answer has this byte.
    greeting: { port, send: header, expect: '00' },
  };
}

/**
 * The content of check-login.map. A server's id maps to the place value of its digit. The other keys have four digits: 1, the step,
 * `proc.accepted` and `check.random`. They map to the port, the bytes to send and to expect, the bits of the server's digit to flip
 * before and after the request, and the operands for `proc.accepted` at both times.
 */
export function memberTable(vars: HaproxyVars, backends: readonly HostView[]): Secret {
  const requests = requestsOf(vars, backends);
  const places = Array.from({ length: MAX_SERVERS }, (_, id) => `${id} ${8n ** BigInt(id)}`);
  const rowOf = (name: Name, accepted: number, random: number) => {
    const [request, ifFailed, ifPassed] = stepsOf(accepted === 1, random === 0)[name];
    const { port, send, expect } = requests[request];
    const flips = (from: Name, to: Name) => STEPS.indexOf(from) ^ STEPS.indexOf(to);
    const [keeps, sets] = [!AFTER_FAILURE.includes(name), request !== 'greeting'].map(Number);
    const fields = [port, send, expect, flips(name, ifFailed), flips(ifFailed, ifPassed), keeps, sets];
    return `1${STEPS.indexOf(name)}${accepted}${random} ${fields.join(':')}`;
  };
  const rows = STEPS.flatMap((name) => [0, 1, 2, 3].map((bits) => rowOf(name, bits >> 1, bits & 1)));
  return secret(
    `# Written by ts-play (role haproxy-build): changes made here are lost.\n${[...places, ...rows].join('\n')}\n`,
  );
}

/** The rules of the check. A failure ends a check at once, so the rules first store the step that follows a failure. */
export function memberRules(vars: HaproxyVars, protocol: string): readonly string[] {
  const field = (column: number) => `var(check.row),field(${column},:)`;
  const steps = `proc.steps_${protocol}`;
  return [
    // A variable without a value becomes 0.
    ...[steps, 'proc.accepted'].map((name) => `set-var(${name}) str(0),concat(,${name}),add(0)`),
    `set-var(check.place) srv_id,mod(${MAX_SERVERS}),map(${CHECK_LOGIN}),add(0)`,
    'set-var(check.random) rand(8),bool',
    `set-var(check.row) var(${steps}),div(check.place),mod(8),add(10),mul(10),add(proc.accepted),mul(10),add(check.random),map(${CHECK_LOGIN})`,
    `set-var(${steps}) ${field(4)},mul(check.place),xor(${steps})`,
    `set-var(proc.accepted) ${field(6)},and(proc.accepted)`,
    `connect port ${vars.haproxy_backend_port}`,
    `connect port ${field(1)}`,
    `send-binary-lf %[${field(2)}]`,
    `expect rbinary ${ANSWER}|^${hex('HTTP/').toUpperCase()}`,
    `expect binary-lf %[${field(3)}]`,
    `set-var(${steps}) ${field(5)},mul(check.place),xor(${steps})`,
    `set-var(proc.accepted) ${field(7)},or(proc.accepted)`,
  ].map((rule) => `tcp-check ${rule}`);
}
