import { type HostView, readableVars, type Value } from '../../../../lib/index.ts';

/** A port, and maybe an address, that clients connect to according to the inventory. */
export interface ClientTarget {
  /** The host with the variable. */
  readonly host: string;
  readonly variable: string;
  readonly port: number;
  /** The URL's host; missing for a variable that contains only a port. */
  readonly address?: string;
  /** The URL's user. */
  readonly user?: string;
}

/** Variables that contain a port for clients, or a list of ports. */
export const PORT_VARIABLES: readonly string[] = ['client_port', 'amqp_port'];

/** The ports in {@link PORT_VARIABLES}, and every `amqp://` or `amqps://` URL in any variable. */
export function clientTargets(hosts: readonly HostView[]): readonly ClientTarget[] {
  return hosts.flatMap(({ name: host, inventoryVars }) =>
    Object.entries(readableVars(inventoryVars)).flatMap(([variable, value]) => {
      const ports = PORT_VARIABLES.includes(variable) ? [value].flat().map(Number) : [];
      return [
        ...ports.filter((port) => Number.isInteger(port)).map((port) => ({ host, variable, port })),
        ...strings(value).flatMap((text) => urls(text).map((url) => ({ host, variable, ...url }))),
      ];
    }),
  );
}

function strings(value: Value): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(strings) : [];
}

function urls(text: string): readonly Pick<ClientTarget, 'address' | 'port' | 'user'>[] {
  return (text.match(/\bamqps?:\/\/[^\s"'<>]+/g) ?? []).flatMap((found) => {
    const url = URL.canParse(found) ? new URL(found) : undefined;
    if (!url?.hostname) return [];
    const standard = url.protocol === 'amqps:' ? 5671 : 5672;
    return [
      {
        address: url.hostname.replace(/^\[|\]$/g, ''),
        port: Number(url.port) || standard,
        // Without credentials clients log in as guest.
        user: url.username === '' ? 'guest' : decodeURIComponent(url.username),
      },
    ];
  });
}
