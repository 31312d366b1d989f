import type { SelinuxWant } from './needs.ts';
import type { Edit } from './policy-module.ts';

/** The label of a TCP port, or of a range as in `6000-6500`. */
export interface Label {
  readonly type: string;
  readonly ports: string;
}

export interface Labels {
  /** What `semanage` has added. */
  readonly local: readonly Label[];
  /** With the local ones. */
  readonly all: readonly Label[];
}

export interface PortPlan {
  readonly edits: readonly Edit[];
  /** The labels of other services that the program must be able to use, with the permissions. */
  readonly shared: ReadonlyMap<string, string>;
}

/** The labels of ports that belong to no service. */
const FREE = /^(unreserved|ephemeral|reserved|hi_reserved)_port_t$/;

/** @param text the output of `semanage port -l` */
export function labelsIn(text: string): readonly Label[] {
  return [...text.matchAll(/^(\w+) +tcp +(.+)$/gm)].flatMap(([, type = '', list = '']) =>
    list
      .trim()
      .split(', ')
      .map((ports) => ({ type, ports })),
  );
}

/** Labels the free ports. A port has only one label, so another service would lose one that is taken. */
export function planPorts(
  labels: Labels,
  { ports = [], remotePorts = [], types = [] }: SelinuxWant,
): PortPlan {
  const shared = new Map<string, string>();
  const to = labels.all.find(({ type }) => type === types[0])?.type;
  if (to === undefined) return { edits: [], shared };
  const isOthers = (type: string) => !types.includes(type) && !FREE.test(type);
  const wanted = new Map(
    [...remotePorts.map(String), ...ports.map(String)].flatMap((each) =>
      portsIn(each).map((port) => [port, each]),
    ),
  );
  // Earlier releases labelled a range as a whole.
  const greedy = labels.local.filter(
    (own) =>
      own.type === to &&
      own.ports.includes('-') &&
      ports.includes(own.ports) &&
      portsIn(own.ports).some((port) => isOthers(typeOf(port, without(labels, [own])))),
  );
  const rest = without(labels, greedy);
  const runs: { first: number; last: number; from: string; of: string }[] = [];
  for (const [port, of] of [...wanted].sort(([one], [other]) => one - other)) {
    const from = typeOf(port, rest);
    const run = runs.at(-1);
    if (isOthers(from)) {
      if (ports.map(String).includes(of)) shared.set(from, 'name_bind name_connect');
      else if (!shared.has(from)) shared.set(from, 'name_connect');
    } else if (types.includes(from)) continue;
    else if (run?.of === of && run.last === port - 1) run.last = port;
    else runs.push({ first: port, last: port, from, of });
  }
  const edits = [
    ...greedy.map(({ ports: range }) => ({
      change: { what: `port ${range}`, from: to, to: 'the labels of the policy' },
      commands: [`port -d -p tcp ${range}`],
    })),
    ...runs.map(({ first, last, from }) => {
      const range = first === last ? `${first}` : `${first}-${last}`;
      const verb = rest.all.some((each) => each.ports === range) ? '-m' : '-a';
      return {
        change: { what: `port ${range}`, from, to },
        commands: [`port ${verb} -t ${to} -p tcp ${range}`],
      };
    }),
  ];
  return { edits, shared };
}

/** As in the kernel: a local label comes first, also if it is wider. Of the others, the narrowest counts. */
function typeOf(port: number, { local, all }: Labels): string {
  const has = ({ ports }: Label) => firstOf(ports) <= port && port <= lastOf(ports);
  const size = ({ ports }: Label) => lastOf(ports) - firstOf(ports);
  const label = local.find(has) ?? all.filter(has).sort((one, other) => size(one) - size(other))[0];
  return label?.type ?? 'unreserved_port_t';
}

function without({ local, all }: Labels, gone: readonly Label[]): Labels {
  const stays = (label: Label) =>
    !gone.some(({ type, ports }) => type === label.type && ports === label.ports);
  return { local: local.filter(stays), all: all.filter(stays) };
}

function portsIn(range: string): readonly number[] {
  return Array.from({ length: lastOf(range) - firstOf(range) + 1 }, (_, at) => firstOf(range) + at);
}

function firstOf(range: string): number {
  return Number.parseInt(range, 10);
}

function lastOf(range: string): number {
  return Number(range.split('-').at(-1));
}
