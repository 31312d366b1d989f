import { posix } from 'node:path';
import {
  action,
  download,
  type HostView,
  packageRepository,
  type RoleUse,
  type Script,
  type StepContext,
  sh,
  step,
  type Task,
} from '../../../lib/index.ts';
import { CURRENT, versionFolder } from '../../domain/rabbitmq/install/paths.ts';
import { onHost, type Source, wantedBroker } from '../../domain/rabbitmq/install/source.ts';
import { unpackTasks } from '../../domain/rabbitmq/install/tarball.ts';
import { selfContainedSteps } from '../../domain/self-contained-steps.ts';
import { choose } from './offer.ts';
import { brokerPackage, downloadPackages, install } from './packages.ts';

/** What to install on a host. */
export interface Target {
  readonly version: string;
  /** While the broker still serves clients: a slow or broken mirror costs no time without it. */
  readonly prepare: readonly Task[];
  /** While it is stopped. */
  readonly install: Script;
}

/** For package files until they are installed. */
const FILES = '/var/cache/ts-play/packages';

/** Hosts without the wanted version. */
export async function targetsOf(
  { hosts, query }: Pick<StepContext<unknown>, 'hosts' | 'query'>,
  names: readonly string[],
  version: string | undefined,
): Promise<ReadonlyMap<string, Target>> {
  const targets = await Promise.all(
    hosts.map(async (host) => {
      const { offer, wanted, next } = (await choose({ query }, host, brokerPackage(names), version)) ?? {};
      return next === undefined || next === offer?.installed
        ? []
        : [[host.name, targetOf(wanted?.source, names, next)] as const];
    }),
  );
  return new Map(targets.flat());
}

function targetOf(source: Source | undefined, names: readonly string[], version: string): Target {
  switch (source?.kind) {
    case 'tarball':
      return {
        version,
        prepare: unpackTasks(source.file, version),
        install: sh`ln -sfn ${versionFolder(version)} ${CURRENT}`,
      };
    case 'packages': {
      const files = source.files.map(({ path, url = '', sha256 }) => ({
        source: path === undefined ? { url } : { path },
        sha256,
        to: `${FILES}/${posix.basename(path ?? new URL(url).pathname)}`,
      }));
      const paths = files.map(({ to }) => to);
      return {
        version,
        prepare: files.map((file) => download(file, { timeLimit: 1800 })),
        install: sh`${install(paths)}
rm -f -- ${paths}`,
      };
    }
    default: {
      const packages = [`${brokerPackage(names)}=${version}`, ...names.slice(1)];
      const run = downloadPackages(packages);
      return {
        version,
        prepare: [action({ title: `download ${version}`, run }, { timeLimit: 1800 })],
        install: install(packages),
      };
    }
  }
}

/** Tells the host about the repositories of its variable `rabbit_source`, before the gate looks for versions. */
export function repositoryTasks(host: Pick<HostView, 'name' | 'setting'>): readonly Task[] {
  const source = wantedBroker(host, 'rabbitmq-server')?.source;
  return source?.kind === 'repositories' ? source.repositories.map((each) => packageRepository(each)) : [];
}

/**
 * Adds the repositories for `rabbit_source: { upstream: true }`, which depend on the host's platform.
 * @param version the broker's next version, if not that of the host's variables
 */
export function upstreamRepositories(version?: string): RoleUse {
  return selfContainedSteps('rabbit-repositories', [
    step("add RabbitMQ's repositories", async (context) => {
      const all = context.hosts.map(async (host) => {
        const wanted = wantedBroker(host, 'rabbitmq-server');
        const { source } = wanted
          ? await onHost(context, host, { ...wanted, version: version ?? wanted.version })
          : {};
        return [
          host.name,
          source?.kind === 'repositories' && source.upstream ? source.repositories : [],
        ] as const;
      });
      const repositories = new Map(await Promise.all(all));
      return ({ name }) => repositories.get(name)?.map((each) => packageRepository(each)) ?? [];
    }),
  ]);
}
