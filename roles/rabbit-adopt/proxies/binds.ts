import type { Section } from './sections.ts';

interface Bind {
  /** `*` for all. */
  readonly address: string;
  readonly port: number;
  readonly isTls: boolean;
  readonly line: string;
}

/** The `bind` lines of a section as variables; a third port, a socket, or TLS on other addresses is in `rest`. */
export function frontVars(section: Section) {
  const binds = bindsOf(section);
  const at = (port: number | undefined) => {
    const found = binds.filter((bind) => bind.port === port).map(({ address }) => address);
    return found.includes('*') ? ['*'] : [...new Set(found)].sort();
  };
  const plain = binds.find(({ isTls }) => !isTls)?.port;
  const addresses = at(plain ?? binds[0]?.port);
  const tls = binds.find(({ isTls, port }) => isTls && at(port).join() === addresses.join())?.port;
  const written = new Set(binds.filter(({ port }) => port === plain || port === tls).map(({ line }) => line));
  return {
    vars: {
      haproxy_front_port: plain,
      haproxy_tls_port: tls,
      haproxy_tls_only: plain === undefined && tls !== undefined,
      ...(addresses.length > 1
        ? { haproxy_front_addresses: addresses }
        : { haproxy_front_bind: addresses[0] }),
    },
    rest: section.lines
      .filter((line) => line.startsWith('bind ') && (!written.has(line) || hasOptions(line)))
      .map((line) => `${section.title}: ${line}`),
  };
}

/** Whether a `bind` has more than its addresses and its certificate, such as `accept-proxy` or `verify required`. */
function hasOptions(line: string): boolean {
  return line.replaceAll(/^bind \S+| (ssl|crt \S+)(?= |$)/g, '') !== '';
}

/** The addresses and ports of a section. One line can have several. Sockets and ranges of ports are missing. */
export function bindsOf({ lines }: Section): readonly Bind[] {
  return lines.flatMap((line) => {
    const [, targets = '', options = ''] = /^bind (\S+) ?(.*)$/.exec(line) ?? [];
    return targets.split(',').flatMap((target) => {
      const [, host = '', port] = /^(?:ipv[46]@)?\[?([^/]*?)\]?:(\d+)$/.exec(target) ?? [];
      if (port === undefined) return [];
      const address = ['', '0.0.0.0', '::'].includes(host) ? '*' : host;
      return [{ address, port: Number(port), isTls: /\bssl\b/.test(options), line }];
    });
  });
}
