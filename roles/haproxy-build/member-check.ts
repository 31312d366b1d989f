// `haproxy_check: member`. HAProxy's check rules have no conditions, so each check looks up its request in a table of steps, and
// variables remember the next step of each server. A broker gets one of three requests:
//
// - `api` logs in to the management API. The broker does not log it, so most checks are of this kind.
// - `amqp` opens and closes an AMQP connection, which needs no plugin.
// - `greeting` only starts an AMQP handshake. It follows each failed login, so a working broker never fails twice in a row.
//
// Only a refusal counts against a broker. A login may also be slow, or its port closed, and then the greetings decide. If a broker refuses
// the login that another one accepts, it gets no more greetings, and is down until it accepts a login. Backup servers can't do this:
// HAProxy would close the connections of the servers that they replace.
//
// A member may serve its connections but take no new ones: it does not answer the handshake although its API works, or it is at its
// `connection_max`. Its check then passes conditionally (NOLB), so it keeps its connections and gets no others. The last usable
// server is exempt, because a proxy without one gives up the virtual IP.

import { type HostView, type Secret, secret } from '../../lib/index.ts';
import { CHECK_USER, checkPassword, checkVhostOf } from '../domain/haproxy/check-user.ts';
import { BACKEND } from '../domain/haproxy/names.ts';
import { CHECK_LOGIN } from '../domain/haproxy/paths.ts';
import { hasFeature } from '../domain/haproxy/versions.ts';
import { MAX_MEMBER_CHECKS } from '../domain/settings/haproxy/backend.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { lineOf } from '../domain/settings/rabbitmq/config.ts';
import { AMQP_HEADER, ANSWER, PROXY_HEADER } from './amqp.ts';

/** While the API works, a server passes through these steps between two AMQP connections, and stays in each for two checks on average. */
const API_STEPS = ['api', 'api2', 'api3', 'api4', 'api5'] as const;
/** Each server has one hexadecimal digit for its step. */
const STEPS = [
  'first',
  ...API_STEPS,
  'probe',
  'afterProbe',
  'retry',
  'afterRetry',
  'amqp',
  'unanswered',
  'afterRefusal',
  'refusing',
  'down',
  'out',
] as const;
/** Each check draws a number below this one. */
const DRAWS = 8;

type Name = (typeof STEPS)[number];

/** How far a check has come. It passes conditionally if it ends in `finished`, and fully in `admitted`. */
const STAGES = ['sent', 'greeted', 'answered', 'accepted', 'finished', 'admitted'] as const;

interface CheckStep {
  /** `probe` is `amqp`, but a TLS alert counts as a greeting. */
  readonly request: 'api' | 'amqp' | 'probe' | 'greeting';
  /** The next step after a failure, for each of the first four {@link STAGES}. */
  readonly failed: readonly [Name, Name, Name, Name];
  readonly passed: Name;
  /** How many servers must be usable for a conditional pass: 2 if this server is among them. Without it, there is no such pass. */
  readonly usable?: 1 | 2;
}

/** These steps make HAProxy forget that a broker has accepted the login, because the user may be gone on all of them. */
const AFTER_FAILURE: readonly Name[] = ['unanswered', 'afterRefusal'];

/** @param isAccepted whether any broker has accepted the login since the last of the steps {@link AFTER_FAILURE} */
function stepsOf(isAccepted: boolean, draw: number): Readonly<Record<Name, CheckStep>> {
  const [isRare, isEven] = [draw === 0, draw % 2 === 0];
  const login = draw < DRAWS / 2 ? 'api' : 'amqp';
  const greeting = (passed: Name): CheckStep => ({
    request: 'greeting',
    failed: ['down', passed, passed, passed],
    passed,
  });
  const usual = (request: CheckStep['request'], silent: Name, passed: Name): CheckStep => ({
    request,
    failed: [silent, 'unanswered', 'afterRefusal', 'unanswered'],
    passed,
  });
  const api = (own: Name, next: Name) => usual('api', 'unanswered', isEven ? next : own);
  const decisive = (silent: Name, slow: Name): CheckStep => ({
    request: login,
    failed: [silent, slow, 'out', 'unanswered'],
    passed: login === 'api' ? 'retry' : 'amqp',
  });
  return {
    // HAProxy marks a server down if its first check fails.
    first: greeting('probe'),
    api: api('api', 'api2'),
    api2: api('api2', 'api3'),
    api3: api('api3', 'api4'),
    api4: api('api4', 'api5'),
    api5: api('api5', 'probe'),
    probe: { ...usual('probe', 'afterProbe', 'api'), usable: 2 },
    afterProbe: { ...usual('api', 'down', 'api'), usable: 2 },
    retry: { ...usual('probe', 'afterRetry', 'api'), usable: 1 },
    afterRetry: { ...usual('api', 'down', 'api'), usable: 1 },
    amqp: { ...usual('amqp', 'unanswered', isRare ? 'api' : 'amqp'), usable: 2 },
    // Several greetings in a row bring a broker up whose logins are always slow.
    unanswered: greeting(isEven ? login : 'unanswered'),
    afterRefusal: greeting('refusing'),
    refusing: isAccepted
      ? { ...decisive('afterRefusal', 'afterRefusal'), passed: login }
      : greeting(isRare ? 'api' : 'refusing'),
    // A broker is stopped for a reset, so one that returns must not come up by greetings unless its login is slow.
    down: isAccepted ? decisive('down', 'unanswered') : greeting('api'),
    out: decisive('out', 'out'),
  };
}

const hex = (text: string) => Buffer.from(text).toString('hex');
const sized = (bytes: string) => (bytes.length / 2).toString(16).padStart(8, '0') + bytes;
const short = (text: string) => Buffer.byteLength(text).toString(16).padStart(2, '0') + hex(text);
const frame = (method: string, fields: string) => `010000${sized(method + fields)}ce`;

/** The methods connection.start, connection.tune, with which a broker accepts a login, and connection.close-ok. */
const [START, TUNE, CLOSE_OK] = ['000a000a', '000a001e', '000a0033'];
/** The end of a frame and the start of the next one, which accepts or refuses the login. */
const SECOND_FRAME = 'ce010000';

/**
 * A frame with the method connection.start-ok: the client properties, the mechanism, the login and the locale. Without the
 * capability, a broker would refuse the login by silence.
 */
function startOk(password: string): string {
  const capabilities = sized(`${short('authentication_failure_close')}${hex('t')}01`);
  const properties = sized(`${short('capabilities')}${hex('F')}${capabilities}`);
  const login = sized(hex(`\0${CHECK_USER}\0${password}`));
  return frame('000a000b', `${properties}${short('PLAIN')}${login}${short('en_US')}`);
}

/** The methods connection.tune-ok (one channel, frames of 8 kB, no heartbeat), connection.open and connection.close. */
function openAndClose(vhost: string): string {
  return [
    frame('000a001f', '0001000020000000'),
    frame('000a0028', `${short(vhost)}0000`),
    frame('000a0032', '00c80000000000'),
  ].join('');
}

/** No answer has these bytes before a space. */
const NOTHING = 'fefefe';

function requestsOf(vars: HaproxyVars, [broker]: readonly HostView[]) {
  const password = checkPassword(vars.haproxy_stats_password).reveal();
  const prefix = (broker && lineOf(broker, 'management.path_prefix')?.value) ?? '';
  const path = `/${prefix}/api/whoami`.replaceAll(/\/+/g, '/');
  const basic = Buffer.from(`${CHECK_USER}:${password}`).toString('base64');
  const get = hex(`GET ${path} HTTP/1.0\r\nAuthorization: Basic ${basic}\r\n\r\n`);
  const header = (vars.haproxy_proxy_protocol ? hex(PROXY_HEADER) : '') + AMQP_HEADER;
  const port = vars.haproxy_backend_port;
  const amqp = {
    port,
    send: header + startOk(password) + openAndClose((broker && checkVhostOf(broker)) ?? '/'),
    expect: [START, SECOND_FRAME, TUNE, CLOSE_OK],
    withholds: hex('node connection limit'),
  };
  // Each valid greeting has this byte.
  const any = '00';
  return {
    api: {
      port: vars.haproxy_check_port,
      send: get,
      expect: ['HTTP/', 'HTTP/', ' 200 OK', ' 200 OK'].map(hex),
      withholds: hex(' 200'),
    },
    amqp,
    probe: { ...amqp, expect: amqp.expect.with(0, any) },
    greeting: { port, send: header, expect: [any, any, any, any], withholds: NOTHING },
  };
}

/** The stages that a check reaches by the bytes of the answer. */
const EXPECTED = STAGES.slice(1, -1);

/** The columns of a step's row. */
const COLUMNS = [
  'port',
  'send',
  // The operands for `proc.accepted` before and after the request.
  'keeps',
  'sets',
  // The bits of the server's digit to flip in each stage.
  ...STAGES,
  ...EXPECTED.map((stage) => `expect ${stage}` as const),
  // The check passes conditionally if the answer has these bytes before a space, and this many servers are usable.
  'withholds',
  'usable',
] as const;

/** The part of each row that is the same for all proxies: its key, and its columns from `keeps` to the last stage. */
function* transitions() {
  for (const accepted of [0, 1])
    for (let draw = 0; draw < DRAWS; draw += 1) {
      const steps = stepsOf(accepted === 1, draw);
      for (const [index, name] of STEPS.entries()) {
        const step = steps[name];
        const operands = [Number(!AFTER_FAILURE.includes(name)), Number(step.request !== 'greeting')];
        let from = index;
        for (const next of [...step.failed, 'retry', step.passed] as const) {
          const to = STEPS.indexOf(next);
          operands.push(from ^ to);
          from = to;
        }
        yield { key: `${index + 10}${accepted}${draw}`, step, operands };
      }
    }
}

/**
 * The content of check-login.map. A server's id maps to the place value of its digit. The other keys have the digits of the step
 * plus 10, `proc.accepted` and `check.random`. They map to the {@link COLUMNS}.
 */
export function memberTable(vars: HaproxyVars, backends: readonly HostView[]): Secret {
  const requests = requestsOf(vars, backends);
  const places = Array.from(
    { length: MAX_MEMBER_CHECKS },
    (_, id) => `${id} ${BigInt(STEPS.length) ** BigInt(id)}`,
  );
  const rows: string[] = [];
  for (const { key, step, operands } of transitions()) {
    const { port, send, expect, withholds } = requests[step.request];
    const conditional = step.usable === undefined ? [NOTHING, 1] : [withholds, step.usable];
    rows.push(`${key} ${[port, send, ...operands, ...expect, ...conditional].join(':')}`);
  }
  return secret(
    `# Written by ts-play (role haproxy-build): changes made here are lost.\n${[...places, ...rows].join('\n')}\n`,
  );
}

/** The rules of the check. A failure ends a check at once, so each stage stores the step that follows a failure in it. */
export function memberRules(vars: HaproxyVars, protocol: string): readonly string[] {
  const field = (column: (typeof COLUMNS)[number]) =>
    `var(check.row),field(${COLUMNS.indexOf(column) + 1},:)`;
  const steps = `proc.steps_${protocol}`;
  const store = (stage: (typeof STAGES)[number]) =>
    `set-var(${steps}) ${field(stage)},mul(check.place),xor(${steps})`;
  // Any other status, such as 500, says nothing about the login.
  const status = `^${hex('HTTP/1.')}..(${hex(' 200')}|${hex(' 401')})`.toUpperCase();
  // An older HAProxy takes the server down instead.
  const conditional = hasFeature(vars, 'error-status L7OKC') ? ' error-status L7OKC' : '';
  const conditionalPass = [
    `set-var(check.usable) ${field('usable')},add(0)`,
    // The last byte is a space only if enough servers are usable.
    `expect min-recv 1${conditional} ! binary-lf %[${field('withholds')}]2%[nbsrv(${BACKEND}),div(check.usable),not]`,
  ];
  return [
    // A variable without a value becomes 0.
    ...[steps, 'proc.accepted'].map((name) => `set-var(${name}) str(0),concat(,${name}),add(0)`),
    `set-var(check.place) srv_id,mod(${MAX_MEMBER_CHECKS}),map(${CHECK_LOGIN}),add(0)`,
    `set-var(check.random) rand(${DRAWS})`,
    `set-var(check.row) var(${steps}),div(check.place),mod(${STEPS.length}),add(10),mul(10),add(proc.accepted),mul(10),add(check.random),map(${CHECK_LOGIN})`,
    store('sent'),
    `set-var(proc.accepted) ${field('keeps')},and(proc.accepted)`,
    `connect port ${vars.haproxy_backend_port}`,
    `connect port ${field('port')}`,
    `send-binary-lf %[${field('send')}]`,
    `expect rbinary ${ANSWER}|${status}`,
    ...EXPECTED.flatMap((stage) => [`expect binary-lf %[${field(`expect ${stage}`)}]`, store(stage)]),
    `set-var(proc.accepted) ${field('sets')},or(proc.accepted)`,
    // The other protocols have their own listeners and limits.
    ...(protocol === 'amqp' ? conditionalPass : []),
    store('admitted'),
  ].map((rule) => `tcp-check ${rule}`);
}
