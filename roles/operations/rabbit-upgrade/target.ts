import { posix } from 'node:path';
import {
  action,
  download,
  type HostView,
  lines,
  type PackageFileWant,
  packageRepository,
  packageTransaction,
  type RoleUse,
  type Script,
  type StepContext,
  sh,
  step,
  type Task,
} from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { few } from '../../domain/few.ts';
import { byHost, layoutByHost } from '../../domain/per-host.ts';
import { CURRENT, isErlangRuntime, versionFolder } from '../../domain/rabbitmq/install/installed.ts';
import { onHost, wantedBroker } from '../../domain/rabbitmq/install/source.ts';
import { unpackTasks } from '../../domain/rabbitmq/install/tarball.ts';
import { selfContainedSteps } from '../../domain/self-contained-steps.ts';
import { choose, INSTALLED } from './offer.ts';
import { brokerPackage, install } from './packages.ts';
import { type PlanContext, planUpgrade } from './plan.ts';
import { unpinned } from './unpinned.ts';

/** What to install on a host. */
export interface Target {
  /** The broker's version afterwards. */
  readonly version: string;
  readonly title: string;
  /** While the broker still serves clients: a slow or broken mirror costs no time without it. */
  readonly prepare: readonly Task[];
  /** While it is stopped. */
  readonly install: Script;
}

/** For package files until they are installed. */
const FILES = '/var/cache/ts-play/packages';

/** The hosts on which any of the packages has an update. @throws PlayError `failed` if a host must not get it */
export function targetsOf(
  context: PlanContext & Pick<StepContext<unknown>, 'hosts'>,
  names: readonly string[],
  version: string | undefined,
): Promise<ReadonlyMap<string, Target>> {
  return byHost(context.hosts, (host) => targetOf(context, host, names, version));
}

async function targetOf(
  context: PlanContext,
  host: HostView,
  names: readonly string[],
  given: string | undefined,
): Promise<Target | undefined> {
  const choice = await choose(context, host, brokerPackage(names), given);
  if (choice?.next === undefined) return undefined;
  const { next: version, offer, wanted } = choice;
  const { packages, files, versions, problem } = await planUpgrade(context, host, names, {
    ...choice,
    next: version,
  });
  if (problem !== undefined) throw failedError(`${host.name} can't be upgraded`, { why: problem });
  const isNew = version !== offer.installed;
  const listed = [...versions].filter(([name]) => names.includes(name) || isErlangRuntime(name));
  const updates = few((listed.length > 0 ? listed : [...versions]).map((each) => each.join(' ')));
  const parts = [
    ...(packages.length > 0 ? [fromRepositories(packages, isNew ? version : updates)] : []),
    ...(files.length > 0 ? [fromFiles(files)] : []),
    ...(isNew && wanted?.source.kind === 'tarball' ? [fromTarball(wanted.source.file, version)] : []),
  ];
  if (parts.length === 0) return undefined;
  return {
    version,
    title: isNew ? `upgrade the broker to ${version}` : `install ${updates}`,
    prepare: parts.flatMap(({ prepare }) => prepare),
    install: lines(...parts.map((part) => part.install)),
  };
}

type Part = Pick<Target, 'prepare' | 'install'>;

function fromRepositories(packages: readonly string[], label: string): Part {
  const run = unpinned(packageTransaction.download(packages));
  return {
    prepare: [action({ title: `download ${label}`, run }, { timeLimit: 1800 })],
    install: install(packages),
  };
}

function fromFiles(given: readonly PackageFileWant[]): Part {
  const files = given.map(({ path, url = '', sha256 }) => ({
    source: path === undefined ? { url } : { path },
    sha256,
    to: `${FILES}/${posix.basename(path ?? new URL(url).pathname)}`,
  }));
  const paths = files.map(({ to }) => to);
  return {
    prepare: files.map((file) => download(file, { timeLimit: 1800 })),
    install: lines(install(paths), sh`rm -f -- ${paths}`),
  };
}

function fromTarball(file: PackageFileWant, version: string): Part {
  return { prepare: unpackTasks(file, version), install: sh`ln -sfn ${versionFolder(version)} ${CURRENT}` };
}

/** Adds the repositories from `rabbit_source` to the host, before `canUpgrade` looks for versions. */
export function repositoryTasks(host: Pick<HostView, 'name' | 'setting'>): readonly Task[] {
  const source = wantedBroker(host, 'rabbitmq-server')?.source;
  return source?.kind === 'repositories' ? source.repositories.map((each) => packageRepository(each)) : [];
}

/**
 * Adds the package repositories that `rabbit_source: { upstream: true }` needs on the host's platform.
 * @param version the broker's next version, if not that of the host's variables
 */
export function upstreamRepositories(version?: string): RoleUse {
  return selfContainedSteps('rabbit-repositories', [
    step("add RabbitMQ's repositories", (context) =>
      layoutByHost(context.hosts, async (host) => {
        const wanted = wantedBroker(host, 'rabbitmq-server');
        const next =
          wanted && version === INSTALLED
            ? (await choose(context, host, 'rabbitmq-server', version))?.version
            : version;
        const { source } = wanted
          ? await onHost(context, host, { ...wanted, version: next ?? wanted.version })
          : {};
        return source?.kind === 'repositories' && source.upstream
          ? source.repositories.map((each) => packageRepository(each))
          : [];
      }),
    ),
  ]);
}
