import type { Finding, HostView, LintContext, LintUse, RoleHost, Spot } from '../../lib/index.ts';
import { endOfLife } from '../domain/end-of-life.ts';
import { CHECK_USER } from '../domain/haproxy/check-user.ts';
import { isGuessable } from '../domain/passwords.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { configSettings, lineOf } from '../domain/settings/rabbitmq/config.ts';
import { compareVersions, plainVersion, seriesOf } from '../domain/versions.ts';
import { lintClients } from './lint-clients.ts';
import { HAPROXY, LIFETIMES, NEWEST_PATCHES } from './upstream.ts';

type Use = LintUse<HaproxyVars>;
type Host = RoleHost<HaproxyVars>;

/** The default heartbeat of AMQP clients and brokers, in seconds. */
const DEFAULT_HEARTBEAT = 60;
/** The shortest timeout that is long enough for clients without heartbeats, in seconds. */
const LONG_TIMEOUT = 3 * 3600;
const SECONDS: Readonly<Record<string, number>> = { us: 1e-6, ms: 1e-3, s: 1, m: 60, h: 3600, d: 86_400 };

/** Checks how the proxies will work with clients and brokers. */
export function lintHaproxy(uses: readonly Use[], context: LintContext): readonly Finding[] {
  const each = uses.flatMap((use) =>
    use.hosts.flatMap((host) => [
      ...timeouts(use, host, context),
      ...statsPage(use, host),
      ...openPorts(use, host),
      ...oldVersion(use, host),
    ]),
  );
  return [...oneProxy(uses), ...each, ...lintClients(uses, context), ...externalLogins(uses, context)];
}

/** A broker asks its backends in turn, so each check reaches those before `internal`. */
function externalLogins(uses: readonly Use[], context: LintContext): readonly Finding[] {
  const groups = uses
    .flatMap(({ hosts }) => hosts)
    .flatMap(({ vars }) => (vars.haproxy_check === 'member' ? vars.haproxy_backend_group : []));
  return [...new Set(groups)]
    .flatMap((group) => context.group(group))
    .flatMap((broker): Finding[] => {
      const found = externalBackend(broker);
      if (found === undefined) return [];
      return [
        {
          ...context.at(broker.name, found.variable),
          severity: 'warning',
          rule: 'check-reaches-external-login',
          what: `the brokers pass each login of haproxy_check: member to the backend ${found.backend}`,
          why: `each proxy logs in to each broker with every check, as the user ${CHECK_USER}`,
          next: 'make internal the first of the auth_backends, or set haproxy_check: amqp',
        },
      ];
    });
}

/** The backends that a broker answers by itself. OAuth 2 rejects a password that is no token without asking a server. */
const LOCAL = /^(rabbit_auth_backend_)?(internal|internal_loopback|oauth2?|dummy)$/;

/** The first backend outside the broker that sees the login of an internal user, with the variable that configures it. */
function externalBackend({ setting }: Pick<HostView, 'setting'>) {
  const advanced = setting(configSettings, 'rabbit_config_advanced')?.reveal().replaceAll(/%.*/g, '');
  const list = /\{\s*auth_backends\s*,\s*\[([^\]]*)\]/.exec(advanced ?? '')?.[1];
  const lines = Object.entries(setting(configSettings, 'rabbit_config_settings'));
  const valuesOf = (key: RegExp) => lines.filter(([name]) => key.test(name)).map(([, value]) => value);
  const numbers = new Set(lines.flatMap(([key]) => /^auth_backends\.(\d+)/.exec(key)?.[1] ?? []));
  // Each entry is one backend, or those for authentication and authorization.
  const chain =
    list?.match(/\{[^}]*\}|\w+/g)?.map((entry): string[] => entry.match(/\w+/g) ?? []) ??
    [...numbers]
      .sort((a, b) => Number(a) - Number(b))
      .map((number) =>
        ['(\\.authn)?', '\\.authz'].flatMap((end) => valuesOf(RegExp(`^auth_backends\\.${number}${end}$`))),
      );
  const last = chain.findIndex(([authn]) => /^(rabbit_auth_backend_)?internal$/.test(authn ?? ''));
  const asked = chain.flatMap((entry, at) =>
    at === last ? entry : last < 0 || at < last ? entry.slice(0, 1) : [],
  );
  const backend = asked
    .flatMap((name) => (/cache$/.test(name) ? (valuesOf(/^auth_cache\.cached_backend/)[0] ?? name) : name))
    .find((name) => !LOCAL.test(name));
  const variable = list === undefined ? 'rabbit_config_settings' : 'rabbit_config_advanced';
  return backend === undefined ? undefined : { backend, variable };
}

function oneProxy(uses: readonly Use[]): readonly Finding[] {
  const names = [...new Set(uses.flatMap(({ hosts }) => hosts.map(({ name }) => name)))];
  const [only] = names;
  const use = uses.find(({ hosts }) => hosts.length > 0);
  if (use === undefined || only === undefined || names.length > 1) return [];
  return [
    {
      ...use.at(only, 'ansible_host'),
      severity: 'warning',
      rule: 'one-proxy',
      what: `${only} is the only proxy`,
      why: 'when it fails, no client can reach a broker: there is no high availability',
      next: `add a second host to the play "${use.play}"`,
    },
  ];
}

/** A package gets its fixes from the distribution. */
function oldVersion(use: Use, { name, vars }: Host): readonly Finding[] {
  if (vars.haproxy_install !== 'source') return [];
  const { haproxy_use_installed: installed, haproxy_version: version } = vars;
  const variable = installed === undefined ? 'haproxy_version' : 'haproxy_use_installed';
  // Hosts with the same version share one finding, also if that version is the default.
  const first = use.hosts.find((host) => host.vars[variable] === vars[variable])?.name ?? name;
  const spot = { ...use.at(first, variable), hosts: [name] };
  return [...endOfLife(LIFETIMES, installed ?? version, spot), ...oldPatch(installed ?? version, spot)];
}

function oldPatch(version: string, spot: Spot): readonly Finding[] {
  const newest = NEWEST_PATCHES.find((each) => seriesOf(each) === seriesOf(version));
  if (newest === undefined || compareVersions(version, newest) >= 0) return [];
  const builtIn = NEWEST_PATCHES.filter((each) => each in HAPROXY.sums);
  const sum = builtIn.includes(newest)
    ? ''
    : ` with its haproxy_sha256, or ${builtIn.join(' or ')}, whose sums are built in`;
  return [
    {
      ...spot,
      severity: 'hint',
      rule: 'patch-release-old',
      what: `HAProxy ${plainVersion(version)} is older than the patch release ${newest}`,
      why: 'a build from source gets bug fixes and security fixes only when you change its version',
      next: `build haproxy_version: ${newest}${sum}`,
    },
  ];
}

function timeouts(use: Use, { name, vars }: Host, context: LintContext): readonly Finding[] {
  const heartbeat = heartbeatOf(vars.haproxy_backend_group, context);
  return (['haproxy_timeout_client', 'haproxy_timeout_server'] as const).flatMap((variable): Finding[] => {
    const seconds = secondsOf(vars[variable]);
    // Zero means no timeout.
    if (seconds === 0) return [];
    const spot = use.at(name, variable);
    if (heartbeat > 0 && seconds < heartbeat) {
      // Each side sends a heartbeat every half interval.
      const cuts = seconds <= heartbeat / 2;
      return [
        {
          ...spot,
          severity: cuts ? 'error' : 'warning',
          rule: 'timeout-below-heartbeat',
          what: `${variable} is ${vars[variable]}, less than the AMQP heartbeat of ${heartbeat} s`,
          why: `an idle connection carries a heartbeat every ${heartbeat / 2} s: HAProxy closes it ${cuts ? 'before the next one' : 'when one is a little late'}`,
          next: `set ${variable}: 3h`,
        },
      ];
    }
    if (seconds >= LONG_TIMEOUT) return [];
    return [
      {
        ...spot,
        severity: 'hint',
        rule: 'timeout-short',
        what: `${variable} is ${vars[variable]}: HAProxy disconnects idle clients without heartbeats`,
        why: 'a consumer of an empty queue may send nothing for hours; TCP keepalive already detects dead peers',
        next: `set ${variable}: 3h`,
      },
    ];
  });
}

/** The longest heartbeat of the brokers behind the proxy, in seconds; 0 for none. */
function heartbeatOf(group: string, context: LintContext): number {
  const configured = context
    .group(group)
    .map((broker) => Number(lineOf(broker, 'heartbeat')?.value ?? DEFAULT_HEARTBEAT));
  const valid = configured.filter((seconds) => seconds >= 0);
  return valid.length === 0 ? DEFAULT_HEARTBEAT : Math.max(...valid);
}

/** Converts a time of HAProxy's configuration to seconds. Without a unit it is in milliseconds. */
export function secondsOf(text: string): number {
  const [, amount = '0', unit = 'ms'] = /^(\d+)(us|ms|s|m|h|d)?$/.exec(text) ?? [];
  return Number(amount) * (SECONDS[unit] ?? 0);
}

function statsPage(use: Use, { name, vars }: Host): readonly Finding[] {
  if (/^(127\.|::1$|localhost$)/.test(vars.haproxy_stats_bind ?? '')) return [];
  if (!isGuessable(vars.haproxy_stats_password.reveal(), vars.haproxy_stats_user)) return [];
  return [
    {
      ...use.at(name, 'haproxy_stats_password'),
      severity: 'warning',
      rule: 'stats-password-weak',
      what: 'the stats page is reachable from other machines, and its password is easy to guess',
      why: `it listens on port ${vars.haproxy_stats_port} and shows the address and state of every broker`,
      next: 'set a longer haproxy_stats_password, or haproxy_stats_bind: 127.0.0.1',
    },
  ];
}

/** Ports that clients don't need, but that listen on every address, also the virtual ones. */
function openPorts(use: Use, { name, vars }: Host): readonly Finding[] {
  const pages = [
    ['haproxy_stats_bind', vars.haproxy_stats_port, 'the stats page receives its password over HTTP'],
    ['haproxy_metrics_bind', vars.haproxy_metrics_port, 'the metrics need no password'],
  ] as const;
  return pages
    .filter(([variable, port]) => port !== undefined && ['*', '0.0.0.0', '::'].includes(vars[variable] ?? ''))
    .map(([variable, port, why]) => ({
      // One place for all hosts with this value, so that they share one finding.
      ...use.at(use.hosts.find((host) => host.vars[variable] === vars[variable])?.name ?? name, variable),
      hosts: [name],
      severity: 'hint',
      rule: 'port-open',
      what: `port ${port} listens on all addresses`,
      why,
      next: `remove ${variable}, unless a firewall protects the port`,
    }));
}
