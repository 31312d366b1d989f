// What an upgrade installs on one host. The gate and the operation use the same plan.

import {
  defineFact,
  type Fact,
  type GateContext,
  type HostView,
  lines,
  type PackageFileWant,
  packageOf,
  packageTransaction,
  sh,
} from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { orProblem } from '../../domain/rabbitmq/install/erlang.ts';
import {
  askInstalled,
  ERLANG,
  type Installed,
  isErlangRuntime,
} from '../../domain/rabbitmq/install/installed.ts';
import { onHost } from '../../domain/rabbitmq/install/source.ts';
import { erlangProblem } from '../../domain/rabbitmq/versions/erlang-versions.ts';
import { seriesOf } from '../../domain/versions.ts';
import type { Choice } from './offer.ts';
import { brokerPackage } from './packages.ts';
import { unpinned } from './unpinned.ts';

export type PlanContext = Pick<GateContext, 'query'> & { readonly check?: boolean };

export interface UpgradePlan {
  /** From the repositories, as `NAME` or `NAME=VERSION`. Empty if all are up to date. */
  readonly packages: readonly string[];
  /** The files of `rabbit_source.packages` that are newer than the installed packages. */
  readonly files: readonly PackageFileWant[];
  /** The new versions by package, including dependencies. */
  readonly versions: ReadonlyMap<string, string>;
  /** Why the plan must not be applied. */
  readonly problem: string | undefined;
}

/** A choice whose version is available. */
type Available = Choice & { readonly next: string };

/** @param names the packages to upgrade, the broker's first */
export async function planUpgrade(
  context: PlanContext,
  host: HostView,
  names: readonly string[],
  choice: Available,
): Promise<UpgradePlan> {
  const ask = async <T>(fact: Fact<T>) => (await context.query([host], fact)).get(host.name);
  const broker = brokerPackage(names);
  const given = choice.wanted?.source.kind === 'packages' ? choice.wanted.source.files : [];
  const packages = fromRepositories(await withErlang(context, host, names), given, choice);
  const repositories = await pendingRepositories(context, host, choice);
  const transaction = packageTransaction.plan(packages, repositories);
  const [installed, files, planned] = await Promise.all([
    ask(askInstalled(broker)),
    given.length > 0 ? ask(askNewerFiles(given)) : [],
    packages.length > 0
      ? ask(orProblem({ ...transaction, script: unpinned(transaction.script) }))
      : new Map<string, string>(),
  ]);
  if (!installed || !files || !planned) return rejected('its packages could not be read');
  if ('problem' in planned)
    return rejected(
      `${planned.problem}; correct the parameters version and packages, or rabbit_source, or update the package lists with -e refresh=true`,
    );
  const versions = new Map([
    ...planned,
    ...files.map(packageOf).map(({ name, version }) => [name, version] as const),
  ]);
  const isDue = planned.size > 0 || choice.next !== choice.offer.installed;
  const problem =
    unwantedBroker(planned.get(broker), choice) ?? unsupportedErlang(broker, versions, installed, choice);
  return { packages: isDue ? packages : [], files, versions, problem };
}

/** In a list of packages, stands for the Erlang runtime of each host. It is not a valid package name. */
export const HOST_ERLANG = '@erlang';

async function withErlang(
  { query }: PlanContext,
  host: HostView,
  names: readonly string[],
): Promise<readonly string[]> {
  if (!names.includes(HOST_ERLANG)) return names;
  const installed = (await query([host], askInstalled(brokerPackage(names)))).get(host.name);
  if (installed?.isErlangPackaged === false)
    throw failedError(
      `the Erlang of ${host.name} is not from the package ${ERLANG[installed.manager ?? 'apt']}`,
      { next: `name its package, as in --erlang ${packagesOption([brokerPackage(names), 'esl-erlang'])}` },
    );
  return names.map((name) => (name === HOST_ERLANG ? ERLANG[installed?.manager ?? 'apt'] : name));
}

function rejected(problem: string): UpgradePlan {
  return { packages: [], files: [], versions: new Map(), problem };
}

function fromRepositories(
  names: readonly string[],
  files: readonly PackageFileWant[],
  { wanted, offer, next }: Available,
): readonly string[] {
  const others = names.slice(1).filter((name) => !files.some((file) => packageOf(file).name === name));
  const hasBroker =
    next !== offer.installed && (wanted === undefined || wanted.source.kind === 'repositories');
  return hasBroker ? [`${brokerPackage(names)}=${next}`, ...others] : others;
}

/** In check mode, the repositories of `rabbit_source` have not been added to the host. */
async function pendingRepositories(context: PlanContext, host: HostView, { wanted, version }: Choice) {
  if (!context.check || wanted === undefined) return [];
  const { source } = await onHost(context, host, { ...wanted, version });
  return source.kind === 'repositories' ? source.repositories : [];
}

/** File names have no epoch, so it is ignored. */
function askNewerFiles(files: readonly PackageFileWant[]): Fact<readonly PackageFileWant[]> {
  return defineFact({
    name: 'package files that are newer than the installed packages',
    script: lines(
      sh`is_current() {
  if command -v apt-get >/dev/null; then
    now=$(dpkg-query -W -f '\${db:Status-Status} \${Version}\n' "$1" 2>/dev/null | sed -n 's/^installed //p')
    dpkg --compare-versions "\${now#*:}" ge "$2"
  else
    now=$(rpm -q --qf '%{VERSION}-%{RELEASE}' "$1") && [ "$(printf '%s\n' "$now" "$2" | sort -V | tail -n 1)" = "$now" ]
  fi
}`,
      ...files.map(packageOf).map(({ name, version }) => sh`is_current ${name} ${version} || echo ${name}`),
    ),
    parse: ({ stdout }) => files.filter((file) => stdout.split('\n').includes(packageOf(file).name)),
  });
}

/** A new Erlang can pull in a new broker, whose upgrade path nobody has checked. */
function unwantedBroker(planned: string | undefined, { offer, next }: Available): string | undefined {
  if (planned === undefined || planned === next || next !== offer.installed) return undefined;
  return `the listed packages would also upgrade RabbitMQ to ${planned}: add --version ${planned}, or list fewer packages`;
}

function unsupportedErlang(
  broker: string,
  versions: ReadonlyMap<string, string>,
  { erlang, manager = 'apt' }: Installed,
  { offer, next }: Available,
): string | undefined {
  const [, planned] = [...versions].find(([name]) => isErlangRuntime(name)) ?? [];
  const future = planned ?? erlang;
  // A patch release is safe for the running broker, even if a distribution combines versions that RabbitMQ does not list.
  if (future === undefined || (next === offer.installed && seriesOf(future) === seriesOf(erlang ?? '')))
    return undefined;
  const problem = erlangProblem(next, future);
  const listing =
    planned === undefined ? `, and upgrade it too with ${packagesOption([broker, ERLANG[manager]])}` : '';
  return (
    problem && `${problem}: set another rabbit_version, or add a matching Erlang to rabbit_source${listing}`
  );
}

/** The command-line option that upgrades these packages. */
function packagesOption(packages: readonly string[]): string {
  return `-e '${JSON.stringify({ packages })}'`;
}
