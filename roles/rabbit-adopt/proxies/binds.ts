import { isIP } from 'node:net';
import { type Bind, bindsIn, type Section } from '../../domain/haproxy/parse.ts';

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

/** The address is `*` for all of IPv4. A target that no variable can express has no port. */
function bindsOf({ lines }: Section): readonly Bind[] {
  return bindsIn(lines).map((bind) => {
    const [, family, host] = /^(?:(?:ipv|tcp)([46]?)@)?([\w.:*-]*)$/.exec(bind.address) ?? [];
    if (host === undefined) return { ...bind, port: undefined };
    const any = family === '6' ? '::' : '*';
    return { ...bind, address: ['', '*', '0.0.0.0'].includes(host) ? any : host };
  });
}
