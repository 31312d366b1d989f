/** A section of a haproxy.cfg. */
export interface Section {
  /** Its first line, such as `listen rabbitmq`. */
  readonly title: string;
  readonly kind: string;
  readonly name: string;
  readonly lines: readonly string[];
  /** The `defaults` that apply to it. */
  readonly defaults?: Section | undefined;
}

const FIRST_LINE =
  /^(global|defaults|listen|frontend|backend|userlist|peers|resolvers|mailers|program|http-errors|ring|cache|log-forward|fcgi-app|crt-store)(?: (\S+)|$)/;

/** Parses the sections of a haproxy.cfg. HAProxy ignores indentation, so only the first word counts. */
export function parseSections(text: string): readonly Section[] {
  const found: (Section & { readonly lines: string[] })[] = [];
  let defaults: Section | undefined;
  for (const row of text.split('\n')) {
    const line = row.trim().replaceAll(/\s+/g, ' ');
    const [, kind, name = ''] = FIRST_LINE.exec(line) ?? [];
    if (kind !== undefined) {
      const section = {
        title: line,
        kind,
        name,
        lines: [],
        defaults: kind === 'defaults' ? undefined : defaults,
      };
      if (kind === 'defaults') defaults = section;
      found.push(section);
    } else if (line !== '') {
      found.at(-1)?.lines.push(line);
    }
  }
  return found;
}

/** The lines of the section with this title. Empty if there is no such section. */
export function sectionLines(config: string, title: string): readonly string[] {
  return parseSections(config).find((section) => section.title === title)?.lines ?? [];
}

interface Endpoint {
  /** Without the brackets of IPv6. */
  readonly address: string;
  /** Undefined for anything but one port, such as a socket or a range. */
  readonly port: number | undefined;
}

function endpointOf(target: string): Endpoint {
  const [, address = target, port] = /^(.*):(\d+)$/.exec(target) ?? [];
  return { address: address.replaceAll(/[[\]]/g, ''), port: port === undefined ? undefined : Number(port) };
}

/** A `server` line. */
export interface ServerLine extends Endpoint {
  readonly name: string;
  /** Everything after the address. */
  readonly options: string;
  readonly proxyProtocol: boolean;
}

export function serversIn(lines: readonly string[]): readonly ServerLine[] {
  return lines.flatMap((line) => {
    const [keyword, name = '', target, ...options] = line.trim().split(/\s+/);
    if (keyword !== 'server' || target === undefined) return [];
    const proxyProtocol = options.some((option) => option.startsWith('send-proxy'));
    return { name, ...endpointOf(target), options: options.join(' '), proxyProtocol };
  });
}

/** One target of a `bind` line, which can have several. */
export interface Bind extends Endpoint {
  readonly isTls: boolean;
  readonly line: string;
}

export function bindsIn(lines: readonly string[]): readonly Bind[] {
  return lines.flatMap((line) => {
    const [keyword, targets = '', ...options] = line.trim().split(/\s+/);
    if (keyword !== 'bind') return [];
    return targets.split(',').map((each) => ({ ...endpointOf(each), isTls: options.includes('ssl'), line }));
  });
}

/** The ports of the `bind` lines. */
export function boundPorts(lines: readonly string[]): readonly number[] {
  return bindsIn(lines).flatMap(({ port }) => port ?? []);
}

/** Parses the CSV output of `show stat`. The cells of a row are keyed by column name. */
export function parseStat(csv: string): readonly Readonly<Record<string, string | undefined>>[] {
  const [head = [], ...rows] = (csv.match(/.+/g) ?? []).map((row) => row.replace(/^# /, '').split(','));
  return rows.map((row) => Object.fromEntries(head.map((column, index) => [column, row[index]])));
}
