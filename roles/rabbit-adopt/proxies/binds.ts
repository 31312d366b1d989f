import { isIP } from 'node:net';
import type { Section } from './sections.ts';

/** One target of a `bind` line. */
interface Bind {
  /** `*` for all of IPv4. */
  readonly address: string;
  /** Undefined for anything but one TCP port, such as a socket or a range. */
  readonly port: number | undefined;
  readonly isTls: boolean;
  readonly line: string;
}

/** The `bind` lines of the clients' section as variables; a third port, a socket, or TLS on other addresses is in `rest`. */
export function frontVars(section: Section) {
  const all = bindsOf(section);
  const binds = all.filter(({ port }) => port !== undefined);
  const plain = binds.find(({ isTls }) => !isTls);
  const addresses = addressesOf(alike(plain ?? binds[0], binds));
  const tls = binds.find(
    (bind) =>
      bind.isTls && bind.port !== plain?.port && addressesOf(alike(bind, binds)).join() === addresses.join(),
  );
  return {
    vars: {
      haproxy_front_port: plain?.port,
      haproxy_tls_port: tls?.port,
      haproxy_tls_only: plain === undefined && tls !== undefined,
      ...(addresses.length > 1
        ? { haproxy_front_addresses: addresses.map((each) => (each === '*' ? '0.0.0.0' : each)) }
        : { haproxy_front_bind: addresses[0] }),
    },
    rest: unexpressed(section, all, [...alike(plain, binds), ...alike(tls, binds)]),
  };
}

/** The same for the stats page, which has one address and no TLS. */
export function statsVars(section: Section) {
  const all = bindsOf(section);
  const page = all.find(({ port }) => port !== undefined);
  return {
    vars: { haproxy_stats_bind: page?.address, haproxy_stats_port: page?.port },
    rest: unexpressed(section, all, page === undefined || page.isTls ? [] : [page]),
  };
}

/** The targets that one variable can have together with this one. A list of addresses takes no names. */
function alike(first: Bind | undefined, binds: readonly Bind[]): readonly Bind[] {
  const same = binds.filter(({ port, isTls }) => port === first?.port && isTls === first?.isTls);
  const numeric = same.filter(({ address }) => address === '*' || isIP(address));
  return numeric.length > 0 ? numeric : same.slice(0, 1);
}

function addressesOf(binds: readonly Bind[]): readonly string[] {
  const found = new Set(binds.map(({ address }) => address));
  return [...found].filter((each) => !(found.has('*') && isIP(each) === 4)).sort();
}

function unexpressed(
  { title }: Section,
  all: readonly Bind[],
  expressed: readonly Bind[],
): readonly string[] {
  const others = all.filter((bind) => !expressed.includes(bind) || hasOptions(bind.line));
  return [...new Set(others.map(({ line }) => `${title}: ${line}`))];
}

/** Whether a `bind` has more than its addresses and one certificate, such as `accept-proxy` or `verify required`. */
function hasOptions(line: string): boolean {
  return line.replace(/ crt \S+/, '').replaceAll(/^bind \S+| ssl(?= |$)/g, '') !== '';
}

/** One line can have several targets. */
function bindsOf({ lines }: Section): readonly Bind[] {
  return lines.flatMap((line) => {
    const [keyword, targets = '', ...options] = line.split(' ');
    if (keyword !== 'bind') return [];
    return targets.split(',').map((target) => {
      const [, family, host = '', port] =
        /^(?:(?:ipv|tcp)([46]?)@)?\[?([\w.:*-]*)\]?:(\d+)$/.exec(target) ?? [];
      const any = family === '6' ? '::' : '*';
      return {
        address: ['', '*', '0.0.0.0'].includes(host) ? any : host,
        port: port === undefined ? undefined : Number(port),
        isTls: options.includes('ssl'),
        line,
      };
    });
  });
}
