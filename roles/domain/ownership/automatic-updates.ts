import { defineFact, directory, file, type HostView, type Step, sh, type Task } from '../../../lib/index.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { createdOnHost } from './on-host.ts';

/** The cluster's programs. Each of `packages` is a regular expression for the start of a package name. */
export const PROGRAMS = {
  rabbitmq: {
    packages: ['rabbitmq-server$', 'erlang', 'esl-erlang$'],
    services: ['rabbitmq-server', 'epmd'],
  },
  haproxy: { packages: ['haproxy$'], services: ['haproxy'] },
  keepalived: { packages: ['keepalived$'], services: ['keepalived'] },
} as const;

type Program = keyof typeof PROGRAMS;

/** The tag of the tasks. They change nothing that a running service reads. */
export const UPDATES_TAG = 'updates';

const APT_PREFIX = '/etc/apt/apt.conf.d/52ts-play-';
const NEEDRESTART = '/etc/needrestart/conf.d';
const NEEDRESTART_PREFIX = `${NEEDRESTART}/ts-play-`;
const HEADER = '# Written by ts-play (format 1). To remove this file, set rabbit_automatic_updates: keep.';

const lacksApt = defineFact<boolean>({
  name: 'whether the host lacks apt',
  script: sh`[ -d /etc/apt/apt.conf.d ] || echo yes`,
  parse: ({ stdout }) => stdout === 'yes',
});

export function excludesUpdates({ setting }: HostView): boolean {
  return setting(joinSettings, 'rabbit_automatic_updates') === 'exclude';
}

export function isExclusionFile(path: string): boolean {
  return path.startsWith(APT_PREFIX) || path.startsWith(NEEDRESTART_PREFIX);
}

/** Keeps unattended-upgrades and needrestart away from a program, also if they are installed later. */
export function excludeFromUpdates<V>(program: Program): Step<V> {
  return async ({ hosts, query }) => {
    const wanting = hosts.filter(excludesUpdates);
    if (wanting.length === 0) return () => [];
    const lacks = await query(wanting, lacksApt);
    return (host) => (lacks.get(host.name) === false ? createdOnHost(host, exclusions(program), /^/) : []);
  };
}

function exclusions(program: Program): readonly Task[] {
  const { packages, services } = PROGRAMS[program];
  const write = (path: string, line: string) =>
    file(
      { path, content: `${HEADER}\n${line}\n`, owner: 'root', group: 'root', mode: '0644' },
      { tags: [UPDATES_TAG] },
    );
  return [
    directory({ path: NEEDRESTART }, { tags: [UPDATES_TAG] }),
    write(
      APT_PREFIX + program,
      `Unattended-Upgrade::Package-Blacklist { ${packages.map((name) => `"${name}";`).join(' ')} };`,
    ),
    write(
      `${NEEDRESTART_PREFIX}${program}.conf`,
      `$nrconf{override_rc}{qr(^(${services.join('|')})\\b)} = 0;`,
    ),
  ];
}
