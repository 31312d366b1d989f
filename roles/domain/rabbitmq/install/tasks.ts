import {
  type HostView,
  link,
  packageFiles,
  packagePlan,
  packageRepository,
  packages,
  type StepContext,
  type Task,
} from '../../../../lib/index.ts';
import { layoutByHost } from '../../per-host.ts';
import { orProblem } from './erlang.ts';
import { askInstalled, CURRENT, ERLANG, type Installed, versionFolder } from './installed.ts';
import { onHost, type Wanted, wantedBroker, wantedSeries } from './source.ts';
import { systemTasks, unpackTasks } from './tarball.ts';

/** What an unpacked broker needs. */
const NEEDED = {
  apt: [
    ...['base', 'crypto', 'eldap', 'inets', 'mnesia', 'os-mon', 'parsetools', 'public-key', 'runtime-tools'],
    ...['ssl', 'syntax-tools', 'tools', 'xmerl'],
  ].map((name) => `erlang-${name}`),
  dnf: ['erlang'],
} as const;

/**
 * Returns the tasks that install a host's broker if it is missing. An installed one keeps its version.
 * @param namesOf the broker's packages, its own first
 * @param installs false for a host that is asked nothing, because its tasks are not used
 */
export function installation<V>(
  { hosts, query }: StepContext<V>,
  namesOf: (host: StepContext<V>['hosts'][number]) => readonly string[],
  installs: (host: StepContext<V>['hosts'][number]) => boolean,
): Promise<(host: StepContext<V>['hosts'][number]) => readonly Task[]> {
  return layoutByHost(hosts, async (host) => {
    const names = namesOf(host);
    const [name = ''] = names;
    const given = installs(host) ? wantedBroker(host, name) : undefined;
    const [wanted, answers] = await Promise.all([
      given && onHost({ query }, host, given),
      given && query([host], askInstalled(name)),
    ]);
    const now = answers?.get(host.name);
    return wanted && now ? installTasks(wanted, names, now) : [packages({ names })];
  });
}

/** The version that a host without a broker would get; undefined if that is unknown. */
export async function plannedVersion(
  { query }: Pick<StepContext<unknown>, 'query'>,
  host: HostView,
  name: string,
  wanted: Wanted | undefined,
): Promise<string | undefined> {
  const version = wanted?.version ?? wantedSeries(wanted);
  if (version !== undefined) return version;
  const { source } = wanted ? await onHost({ query }, host, wanted) : {};
  const repositories = source?.kind === 'repositories' ? source.repositories : [];
  const plan = (await query([host], orProblem(packagePlan({ names: [name], repositories })))).get(host.name);
  return plan && !('problem' in plan) ? plan.get(name) : undefined;
}

/**
 * Checks a host's variables, also keys and checksums of files on the controller, before any host is contacted.
 * @throws Error
 */
export function validateInstallation(host: HostView, names: readonly string[]): void {
  const wanted = wantedBroker(host, names[0] ?? '');
  if (!wanted) return;
  // The tasks check their arguments.
  const tasks = installTasks(wanted, names, {
    manager: undefined,
    broker: undefined,
    erlang: undefined,
    isErlangPackaged: false,
  });
  for (const { sources } of tasks) if (sources?.error) throw sources.error;
}

/** The packages are held, so that an upgrade of the host's packages changes neither the broker nor Erlang. */
export function installTasks(
  { source, version }: Wanted,
  names: readonly string[],
  { manager = 'apt', broker, erlang, isErlangPackaged }: Installed,
): readonly Task[] {
  const [name = '', ...others] = names;
  const isMissing = broker === undefined;
  // Another Erlang is one of the other packages, or not a package.
  const isUsual = isErlangPackaged || (erlang === undefined && !others.some((each) => /erlang/.test(each)));
  const heldErlang = isUsual ? [packages({ names: ERLANG[manager], hold: true })] : [];
  const held = [
    ...(others.length > 0 ? [packages({ names: others, hold: true })] : []),
    packages({
      names: name,
      hold: true,
      ...(isMissing && source.kind === 'repositories' ? { version } : {}),
    }),
    ...heldErlang,
  ];
  switch (source.kind) {
    case 'repositories':
      return [...source.repositories.map((each) => packageRepository(each)), ...held];
    case 'packages':
      return [...(isMissing ? [packageFiles({ files: source.files })] : []), ...held];
    case 'tarball':
      return [
        ...(erlang === undefined ? [packages({ names: NEEDED[manager], markManual: false })] : []),
        // A minimal host of the Red Hat family has neither.
        ...(manager === 'dnf' && isMissing ? [packages({ names: ['tar', 'xz'] })] : []),
        ...heldErlang,
        ...systemTasks(),
        ...unpackTasks(source.file, version ?? ''),
        ...(isMissing ? [link({ path: CURRENT, to: versionFolder(version ?? '') })] : []),
      ];
  }
}
