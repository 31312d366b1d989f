import type { ConnectionType } from '../definition.ts';
import { NAMES } from '../known-vars.ts';
import type { Argv } from '../spawned.ts';
import type { VarReader } from '../var-reader.ts';

/** What a container's name, its user and its other variables are. */
interface Wanted {
  readonly name: string;
  readonly user: string;
  /** The value of the variable `ansible_TYPE_NAME`. */
  own(name: string): string | undefined;
  /** The same, as words of a command line. */
  words(name: string): readonly string[];
}

/** A program that runs commands in a container, and how to call it. */
interface Program {
  readonly names: readonly [string, ...string[]];
  /** The variables `ansible_TYPE_…`, without this prefix. */
  readonly own: readonly string[];
  /** Whether the program can choose the user. Otherwise commands run as root. */
  readonly hasUsers: boolean;
  /** Whether the program replaces `$NAME` in commands. */
  readonly expands?: boolean;
  exec(wanted: Wanted): Argv;
}

const option = (name: string, value: string | undefined) => (value === undefined ? [] : [name, value]);

/** For Docker and Podman, which have the same command line. */
function likeDocker(program: string, { name, user, words }: Wanted): Argv {
  return [program, ...words('extra_args'), 'exec', '-i', '-u', user, name];
}

/** For LXD and Incus, which have the same command line. */
function likeLxd(program: string, { name, own }: Wanted): Argv {
  const inRemote = own('remote') === undefined ? name : `${own('remote')}:${name}`;
  return [program, ...option('--project', own('project')), 'exec', '-T', inRemote, '--'];
}

const PROGRAMS: readonly Program[] = [
  {
    names: ['docker', 'community.docker.docker'],
    own: ['user', 'extra_args'],
    hasUsers: true,
    exec: (wanted) => likeDocker('docker', wanted),
  },
  {
    names: ['podman', 'containers.podman.podman'],
    own: ['user', 'extra_args', 'executable'],
    hasUsers: true,
    exec: (wanted) => likeDocker(wanted.own('executable') ?? 'podman', wanted),
  },
  {
    names: ['kubectl', 'kubernetes.core.kubectl', 'community.kubernetes.kubectl'],
    own: ['pod', 'container', 'namespace', 'context', 'kubeconfig', 'extra_args'],
    // The pod decides about the user. A different one is refused when connecting.
    hasUsers: true,
    exec: ({ name, own, words }) => [
      'kubectl',
      ...option('--kubeconfig', own('kubeconfig')),
      ...option('--context', own('context')),
      ...option('--namespace', own('namespace')),
      ...words('extra_args'),
      'exec',
      '-i',
      ...option('-c', own('container')),
      own('pod') ?? name,
      '--',
    ],
  },
  {
    names: ['lxc', 'community.general.lxc'],
    own: [],
    hasUsers: false,
    exec: ({ name }) => ['lxc-attach', '-n', name, '--'],
  },
  {
    names: ['lxd', 'community.general.lxd'],
    own: ['remote', 'project', 'executable'],
    hasUsers: false,
    exec: (wanted) => likeLxd(wanted.own('executable') ?? 'lxc', wanted),
  },
  {
    names: ['incus', 'community.general.incus'],
    own: ['remote', 'project'],
    hasUsers: false,
    exec: (wanted) => likeLxd('incus', wanted),
  },
  {
    names: ['machinectl', 'nspawn'],
    own: [],
    hasUsers: true,
    expands: true,
    // `machinectl shell` would need a terminal, which changes bytes.
    exec: ({ name, user }) => [
      'systemd-run',
      `--machine=${name}`,
      `--uid=${user}`,
      '--pipe',
      '--wait',
      '--collect',
      '--quiet',
      '--',
    ],
  },
  {
    names: ['chroot', 'community.general.chroot'],
    own: ['exe'],
    hasUsers: false,
    exec: ({ name, own }) => [own('exe') ?? 'chroot', name],
  },
];

/** Containers and similar hosts that a program on the controller can start commands in. */
export const containerConnections: readonly ConnectionType[] = PROGRAMS.map((program) => ({
  names: program.names,
  uses: program.own.map((name) => `ansible_${program.names[0]}_${name}`),
  prepare(vars, defaults) {
    const prefix = `ansible_${program.names[0]}_`;
    refuseOthers(vars, prefix, program.own);
    const own = (name: string) => vars.text([`${prefix}${name}`]);
    const named = vars.text(program.own.includes('user') ? [...NAMES.user, `${prefix}user`] : NAMES.user);
    const user = (program.hasUsers ? (named ?? defaults.user) : undefined) ?? 'root';
    const words = (name: string) => vars.words([`${prefix}${name}`]);
    const exec = program.exec({ name: vars.text(NAMES.address) ?? vars.host.name, user, own, words });
    const seconds = vars.whole(NAMES.timeout, 1, 86_400) ?? 20;
    return {
      user,
      async open(signal) {
        const { connectContained } = await import('../contained.ts');
        const { expands } = program;
        const target = { host: vars.host.name, exec, expands, user, timeoutMs: seconds * 1000 };
        return connectContained(target, signal);
      },
    };
  },
}));

/** Refuses variables of the same prefix that are not supported: a run that ignores them may do the wrong thing. */
function refuseOthers(vars: VarReader, prefix: string, own: readonly string[]): void {
  const names = Object.keys(vars.host.vars).filter((name) => name.startsWith(prefix));
  const other = names.find((name) => !own.includes(name.slice(prefix.length)) && vars.nameOf([name]));
  if (other === undefined) return;
  const known = own.map((name) => `${prefix}${name}`).join(', ');
  throw vars.wrong(other, `${other} is not supported`, known && `supported are: ${known}`);
}
