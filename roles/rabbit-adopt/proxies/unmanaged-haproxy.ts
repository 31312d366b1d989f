import { BACKEND } from '../../domain/haproxy/names.ts';
import { parseSections, type Section, type ServerLine, serversIn } from '../../domain/haproxy/parse.ts';
import { haproxyVars } from '../../domain/settings/haproxy.ts';
import { frontVars, statsVars } from './binds.ts';
import { serverVars } from './servers.ts';
import { HIDDEN } from './shown.ts';
import { fits } from './values.ts';

/** A configuration of others in the terms of ts-play. */
export interface Expressed {
  /** Values of variables, by name. Some may be undefined. */
  readonly vars: Readonly<Record<string, unknown>>;
  /** What no variable expresses. */
  readonly rest: readonly string[];
}

/** A HAProxy of others, with its servers for the brokers. */
export interface ExpressedHaproxy extends Expressed {
  readonly servers: readonly ServerLine[];
}

type Part = 'global' | 'front' | 'back' | 'stats';

/** The line behind each variable, in a section or in its `defaults`. */
const LINES: readonly (readonly [variable: string, part: Part, pattern: RegExp])[] = [
  ['haproxy_user', 'global', /^user (\S+)$/],
  ['haproxy_group', 'global', /^group (\S+)$/],
  ['haproxy_hard_stop_after', 'global', /^hard-stop-after (\S+)$/],
  ['haproxy_maxconn', 'front', /^maxconn (\d+)$/],
  ['haproxy_timeout_client', 'front', /^timeout client (\S+)$/],
  ['haproxy_keepalive_idle', 'front', /^clitcpka-idle (\S+)$/],
  ['haproxy_timeout_connect', 'back', /^timeout connect (\S+)$/],
  ['haproxy_timeout_server', 'back', /^timeout server (\S+)$/],
  ['haproxy_check_timeout', 'back', /^timeout check (\S+)$/],
  ['haproxy_balance', 'back', /^balance (\S+)$/],
  ['haproxy_stats_uri', 'stats', /^stats uri (\S+)$/],
];

/** Lines that have the same effect in the configuration of ts-play, or none under its unit, or that other variables express. */
const SAME = [
  /^(mode (tcp|http)|log global|option (tcplog|httplog|dontlognull|redispatch|(cli|srv)tcpka)|retries 3|daemon)$/,
  /^(chroot|pidfile|stats (socket|timeout|enable|refresh|hide-version)|errorfile|default_backend|bind|server|default-server)\b/,
];

/**
 * The variables of haproxy-build that come closest to a configuration of others.
 * @param text as the fact `askFronts` shows it
 * @param isBroker whether a broker has this address
 */
export function expressHaproxy(text: string, isBroker: (address: string) => boolean): ExpressedHaproxy {
  const sections = parseSections(text);
  const pair = brokerPair(sections, isBroker);
  if (pair === undefined) return { vars: {}, rest: ['no section sends clients to the brokers'], servers: [] };
  const { front, back } = pair;
  const stats = sections.find(
    (each) => each !== front && each !== back && each.lines.some((line) => /^stats (enable|uri)/.test(line)),
  );
  const global = sections.find(({ kind }) => kind === 'global');
  const parts = { global, front, back, stats };
  const servers = serversIn(back.lines);
  const page = stats ? statsVars(stats) : { vars: {}, rest: [] };
  const lines = lineVars(parts);
  const binds = frontVars(front);
  const options = serverVars(back, servers);
  const extra = extraConfig(sections.filter((each) => ![global, front, back, stats].includes(each)));
  return {
    servers,
    vars: {
      ...lines.vars,
      ...binds.vars,
      ...options.vars,
      ...page.vars,
      haproxy_extra_config: extra.text,
    },
    rest: [...lines.rest, ...binds.rest, ...page.rest, ...options.rest, ...extra.rest],
  };
}

/** The section that accepts the clients, and the one with the brokers. With `listen` they are the same. */
interface Pair {
  readonly front: Section;
  readonly back: Section;
}

const AMQP_PORTS: readonly (number | undefined)[] = [5671, 5672];

/**
 * The pair whose servers are brokers, at their AMQP port if possible: others are for the management API.
 * @param isBroker whether a broker has this address
 */
function brokerPair(sections: readonly Section[], isBroker: (address: string) => boolean): Pair | undefined {
  const ranked = sections.flatMap((back) => {
    const servers = serversIn(back.lines).filter(({ address }) => isBroker(address));
    const front = back.kind === 'listen' ? back : frontOf(back, sections);
    if (servers.length === 0 || front === undefined) return [];
    const amqp = servers.filter(({ port }) => AMQP_PORTS.includes(port)).length;
    return [{ front, back, rank: amqp * 1000 + servers.length }];
  });
  return ranked.toSorted((a, b) => b.rank - a.rank)[0];
}

function frontOf({ kind, name }: Section, sections: readonly Section[]): Section | undefined {
  const uses = (keyword: string) =>
    sections.find(({ lines }) => lines.some((line) => `${line} `.startsWith(`${keyword} ${name} `)));
  return kind === 'backend' ? (uses('default_backend') ?? uses('use_backend')) : undefined;
}

/** The names of sections that haproxy-build writes itself. */
const TAKEN: ReadonlySet<string> = new Set([BACKEND, 'monitor', 'health', 'metrics', 'stats']);

/**
 * Sections for other purposes, as the text of haproxy_extra_config. Each is preceded by its `defaults`. Those with hidden
 * lines, or with a name that haproxy-build uses, are in `rest`.
 */
function extraConfig(sections: readonly Section[]) {
  const others = sections.filter(({ kind }) => kind !== 'global' && kind !== 'defaults');
  const isComplete = ({ lines }: Section) => lines.every((line) => !line.includes(HIDDEN));
  const copied = others.filter(
    (each) => isComplete(each) && (!each.defaults || isComplete(each.defaults)) && !TAKEN.has(each.name),
  );
  const text: string[] = [];
  let defaults: Section | undefined;
  for (const section of copied) {
    if (section.defaults !== undefined && section.defaults !== defaults) text.push(written(section.defaults));
    defaults = section.defaults;
    text.push(written(section));
  }
  return {
    text: text.length === 0 ? undefined : text.join('\n'),
    rest: others
      .filter((each) => !copied.includes(each))
      .map(({ title, name }) =>
        TAKEN.has(name)
          ? `${title}: the whole section, because ts-play uses this name`
          : `${title}: the whole section, because it may contain secrets`,
      ),
  };
}

function written({ title, lines }: Section): string {
  return [title, ...lines.map((line) => `    ${line}`)].join('\n');
}

/** The variables of {@link LINES}, and the lines of these sections that no variable expresses. */
function lineVars(parts: Readonly<Record<Part, Section | undefined>>): Expressed {
  // Without this line HAProxy takes turns, which is not the default of the variable.
  const vars: Record<string, string> = { haproxy_balance: 'roundrobin' };
  const rest = new Set<string>();
  for (const [part, section] of Object.entries(parts)) {
    // The section comes last, because it has priority over its `defaults`.
    for (const { title, lines } of [section?.defaults, section].filter((each) => each !== undefined)) {
      for (const line of lines) {
        const [name, , pattern] = LINES.find((each) => each[1] === part && each[2].test(line)) ?? [];
        if (name === undefined && isKnown(line)) continue;
        // A time without a unit is in milliseconds.
        const value = (pattern?.exec(line)?.[1] ?? '').replace(
          /^\d+$/,
          name === 'haproxy_maxconn' ? '$&' : '$&ms',
        );
        if (name !== undefined && fits(haproxyVars, name, value)) vars[name] = value;
        else rest.add(`${title}: ${line}`);
      }
    }
  }
  return { vars, rest: [...rest] };
}

/** Whether a line in any of the sections needs no variable, or has one for another section. */
function isKnown(line: string): boolean {
  return SAME.some((pattern) => pattern.test(line)) || LINES.some(([, , pattern]) => pattern.test(line));
}
