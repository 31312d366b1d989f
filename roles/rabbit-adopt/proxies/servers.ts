import type { Section, ServerLine } from '../../domain/haproxy/parse.ts';
import { milliseconds } from './values.ts';

/** The options of `server` behind each variable, with HAProxy's own default. */
const OPTIONS: readonly (readonly [variable: string, pattern: RegExp, byDefault: string])[] = [
  ['haproxy_check_inter', /\binter (\S+)/, '2s'],
  ['haproxy_check_rise', /\brise (\d+)/, '2'],
  ['haproxy_check_fall', /\bfall (\d+)/, '3'],
  ['haproxy_weight', /\bweight (\d+)/, '1'],
];

/** Options that haproxy-build sets too. */
const SAME = /\b(check|send-proxy-v2|fastinter \S+|on-marked-down shutdown-sessions)(?= |$)/g;

/** The options of the brokers' servers as variables; different ones for each server are in `rest`. */
export function serverVars({ title, lines }: Section, servers: readonly ServerLine[]) {
  const common = lines.flatMap((line) => /^default-server (.*)$/.exec(line)?.[1] ?? []).join(' ');
  const all = [...new Set(servers.map(({ options }) => `${options} ${common}`.trim()))];
  const [options = ''] = all;
  const left = OPTIONS.reduce((text, [, pattern]) => text.replace(pattern, ''), options.replaceAll(SAME, ''));
  const ports = new Set(servers.map(({ port }) => port));
  const values = OPTIONS.map(([name, pattern, byDefault]) => {
    const value = pattern.exec(options)?.[1] ?? byDefault;
    return [name, name === 'haproxy_check_inter' ? milliseconds(value) : value];
  });
  const isChecked = /\bcheck\b/.test(options);
  return {
    vars: {
      ...Object.fromEntries(values),
      haproxy_backend_port: ports.size === 1 ? [...ports][0] : undefined,
      haproxy_proxy_protocol: /\bsend-proxy-v2\b/.test(options),
    },
    rest: [
      ...(all.length > 1 ? [`${title}: different options for each server`] : []),
      ...(ports.size > 1 ? [`${title}: a different port for each server`] : []),
      ...(isChecked ? [] : [`${title}: no health checks`]),
      ...(left.trim() === '' ? [] : [`${title}: server … ${left.trim().replaceAll(/ +/g, ' ')}`]),
    ],
  };
}
