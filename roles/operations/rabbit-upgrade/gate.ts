import { type Gate, type HostView, sh } from '../../../lib/index.ts';
import { answersOf } from '../../domain/migration/answer.ts';
import { noMigrationInPlace } from '../../domain/migration/progress/unfinished.ts';
import { isErlangRuntime } from '../../domain/rabbitmq/install/installed.ts';
import { noDrainedPlayHosts } from '../../domain/rabbitmq/maintenance/drained.ts';
import { isRejected, type Runtime } from '../../domain/rabbitmq/versions/rejections.ts';
import { pathProblem } from '../../domain/rabbitmq/versions/upgrade-path.ts';
import { PARTIAL_CLUSTER } from '../../domain/self-contained-steps.ts';
import { joinSettings } from '../../domain/settings/rabbitmq/join.ts';
import { compareVersions, plainVersion } from '../../domain/versions.ts';
import { askFlags, type Flags } from './flags.ts';
import { choose } from './offer.ts';
import { brokerPackage } from './packages.ts';
import { type PlanContext, planUpgrade } from './plan.ts';
import { askUsage, usageProblems } from './refused.ts';

/**
 * A gate that checks that the cluster and every node are ready for the target version.
 * @param packageName the broker's package, or all packages to upgrade with the broker's first
 */
export function canUpgrade(packageName: string | readonly string[], version: string | undefined): Gate {
  return {
    name: 'the upgrade to the new version is possible',
    allow: PARTIAL_CLUSTER,
    at: ['before'],
    async check(context) {
      const drained = await noDrainedPlayHosts.check(context);
      if (drained.length > 0) return drained;
      const { playHosts, query } = context;
      const [checked, [known], usage, migrating] = await Promise.all([
        Promise.all(playHosts.map((host) => checkHost(context, host, [packageName].flat(), version))),
        answersOf(context, playHosts, askFlags),
        query(playHosts, askUsage.answer()),
        noMigrationInPlace.check(context),
      ]);
      const reasons = [...migrating, ...checked.flatMap(({ problem }) => problem ?? [])];
      const upgraded = checked.findLast(({ isNewBroker }) => isNewBroker);
      const next = (upgraded ?? checked.findLast(({ target }) => target !== undefined))?.target;
      if (next === undefined || known === undefined) return reasons;
      const refused = usageProblems(known.versions[0] ?? next.version, next, usage, (name) =>
        playHosts.some(
          (host) => host.name === name && host.setting(joinSettings, 'rabbit_allow_refused_clients'),
        ),
      );
      return [...new Set([...reasons, ...(upgraded ? unready(known, next.version) : []), ...refused])];
    },
  };
}

/** The versions that a host gets, unless it has them already; and why it can't. */
async function checkHost(
  context: PlanContext,
  host: HostView,
  names: readonly string[],
  given: string | undefined,
): Promise<{ readonly target?: Runtime; readonly isNewBroker?: boolean; readonly problem?: string }> {
  const { name } = host;
  const choice = await choose(context, host, brokerPackage(names), given);
  if (choice === undefined) return {};
  const { wanted, version, next: target } = choice;
  const { installed, available } = choice.offer;
  const isFile = wanted !== undefined && wanted.source.kind !== 'repositories';
  if (target === undefined) {
    const problem = isFile
      ? `version ${version} is not available on ${name}: ${installed} is installed, and its rabbit_source has ${available.join()}; change rabbit_source`
      : `version ${version} is not available on ${name}: ${installed} is installed, and its package lists have ${available.join(', ') || 'nothing'}; add the repository that has it to rabbit_source, or update the lists with -e refresh=true`;
    return { problem };
  }
  const noPath = pathProblem(installed, target, isFile ? undefined : available);
  // Advice on how to prepare for an unreachable version would mislead.
  if (noPath !== undefined) return { problem: `${name}: ${noPath}` };
  const { problem, versions } = await planUpgrade(context, host, names, { ...choice, next: target });
  const [, erlang] = [...versions].find(([each]) => isErlangRuntime(each)) ?? [];
  const isNewBroker = target !== installed;
  return {
    ...(isNewBroker || erlang ? { target: { version: plainVersion(target), erlang }, isNewBroker } : {}),
    ...(problem === undefined ? {} : { problem: `${name}: ${problem}` }),
  };
}

/** What has to be done before the upgrade, one sentence each. */
export function unready(
  { disabled, versions, khepri, mirrored, mirroring, unknown = [] }: Flags,
  to: string,
): readonly string[] {
  const from = versions[0] ?? to;
  const hasMirrors = (version: string) => !isRejected('classic_queue_mirroring', { version });
  const into4 = hasMirrors(from) && !hasMirrors(to);
  const needsKhepri = compareVersions(to, '4.3') >= 0 && compareVersions(from, '4.3') < 0;
  return [
    ...(unknown.length > 0
      ? ['the feature flags, queues or policies could not be read: see the log of the broker']
      : []),
    ...(needsKhepri && !khepri
      ? [
          `${to} keeps its metadata only in Khepri, and this cluster still uses Mnesia: move it first, while all nodes run: rabbitmqctl enable_feature_flag khepri_db`,
        ]
      : []),
    // Mixed versions mean that the upgrade is already in progress. New flags are enabled at its end.
    ...(disabled.length > 0 && versions.length === 1
      ? [
          `feature flags are not enabled; enable them first: ${disabled.map((name) => `rabbitmqctl enable_feature_flag ${name}`).join(' && ')}`,
        ]
      : []),
    ...(into4 && khepri
      ? [`${from} with Khepri can't be upgraded to ${to}: move to a new cluster with blue-green.ts`]
      : []),
    ...(into4 && mirrored.length > 0
      ? [
          `${to} has no mirrored queues, and these queues would be on one node only: ${mirrored.join(', ')}; make them quorum queues with migrate-queues.ts first, or move to a new cluster with blue-green.ts`,
        ]
      : []),
    ...(into4 && mirroring.length > 0
      ? [
          `${to} does not start while a policy has ha-mode, even if it matches no queue; migrate-queues.ts rewrites it; or, when no queue needs mirrors any more, remove the key or the policy: ${mirroring.map(({ kind, vhost, name }) => sh`rabbitmqctl ${`clear_${kind}`} -p ${vhost} ${name}`).join(' && ')}`,
        ]
      : []),
  ];
}
