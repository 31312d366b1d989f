import {
  action,
  check,
  defineOperation,
  type HostView,
  type NoVars,
  PlayError,
  type Step,
  type StepBody,
  type StepContext,
  sh,
  step,
  type Task,
} from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';
import { bookkeeping } from '../../domain/markers/out-of-service.ts';
import { definitions } from '../../domain/rabbitmq/entities/definitions.ts';
import { BEFORE_RESTORE, definitionsFirst } from '../../domain/rabbitmq/entities/definitions-saved.ts';
import { type Entities, entityName } from '../../domain/rabbitmq/entities/entities.ts';
import { askEntities, type Entity, entityTask } from '../../domain/rabbitmq/entities/entity.ts';
import {
  clusterOf,
  refuseStoppedCluster,
  runningMembers,
} from '../../domain/rabbitmq/membership/cluster-step.ts';
import { completeCluster } from '../../domain/rabbitmq/membership/one-cluster.ts';
import { recordPassword } from '../../domain/rabbitmq/users/password-record.ts';
import { hasResource } from '../../domain/resources.ts';
import { CLUSTER_ROLE } from '../../domain/self-contained-steps.ts';
import { joinSettings } from '../../domain/settings/rabbitmq/join.ts';
import { readRestorable } from '../support/backup-reader.ts';
import { adaptDefinitions, askRuntime } from './adapt.ts';
import { readBackup } from './backup.ts';
import { refuseLacking } from './needs.ts';
import { onController, onHosts } from './source.ts';

/** Restores virtual hosts, users, permissions, policies, queues and so on from saved definitions. */
export const rabbitRestore = defineOperation({
  name: 'rabbit-restore',
  ...CLUSTER_ROLE,
  description: 'Restores missing users, queues and other definitions from a manual or automatic backup.',
  params: {
    type: 'object',
    additionalProperties: false,
    properties: {
      from: {
        type: 'string',
        minLength: 1,
        description: 'A backup file on the controller, or a directory whose newest backup is restored.',
      },
      file: {
        type: 'string',
        pattern: '^[^/]+$|^/.+',
        description:
          'The backup to restore: a file name in `/var/lib/ts-play/rabbitmq/definitions`, or a path on a host. If `from` is set, give a file name in the `from` directory. Default: the newest.',
      },
      changed: {
        type: 'boolean',
        default: false,
        description: 'Also restore objects that exist with different values, such as passwords and policies.',
      },
      other_cluster: {
        type: 'boolean',
        default: false,
        description: 'Accept definitions of another cluster, for example after all brokers were built again.',
      },
    },
  },
  gates: () => completeCluster,
  validate({ from, file }, _hosts, { designOnly }) {
    if (from !== undefined && !designOnly) readBackup(from, file);
  },
  steps: ({ from, file, changed, other_cluster }) => [
    refusingOnce('restore the definitions', async (context) => {
      const { hosts, query, report } = context;
      const cluster = await clusterOf(context, hosts);
      if (cluster === undefined) refuseStoppedCluster(', so nothing can be restored');
      const acting = cluster.host.name;
      const source =
        from === undefined ? await onHosts(context, file) : onController(context, acting, from, file);
      if (source === undefined) return;
      const { host, path, document } = source;
      const saved = readRestorable(document);
      const runtime = (await query([cluster.host], askRuntime.certain())).get(acting);
      if (runtime === undefined) refuseStoppedCluster(', so nothing can be restored');
      const adapted = adaptDefinitions(document, runtime);
      for (const text of adapted.warnings) context.warn(text);
      const { entities, exclusiveQueues } =
        adapted.document === document ? saved : readRestorable(adapted.document);
      if (exclusiveQueues.length > 0)
        context.warn(
          `the bindings of ${few(exclusiveQueues)} are not restored: the file lacks these queues, as exports omit exclusive queues`,
        );
      const held = askEntities(entities);
      const state = (await query([{ name: acting }], held)).get(acting);
      if (state === undefined) return;
      const other = otherCluster(document, state);
      if (other !== undefined && !other_cluster) await source.refuse(other, clusterIdOf(state));
      const lost = compare(entities, state);
      report({
        title: `definitions in ${path} on ${host}`,
        text: describe(lost, changed),
        data: {
          path,
          host,
          missing: lost.missing.map(({ title }) => title),
          different: lost.different.map(({ title }) => title),
        },
      });
      const restored = [...lost.missing, ...(changed ? lost.different : [])];
      // The broker imports all of them together, in the right order.
      const entity = withSpreadQueues(definitions(path, restored));
      if (restored.length === 0) return;
      const members = runningMembers(cluster, hosts);
      await refuseLacking(context, members, restored, state);
      // Other values, such as passwords, are lost.
      const replaces = changed && lost.different.length > 0;
      const tasks = [
        ...(replaces ? definitionsFirst(context, members, BEFORE_RESTORE) : []),
        entityTask({ entity, held: () => held }, { timeLimit: 3600 }),
        ...recordAdministrator(context, { host: cluster.host, members, restored, state }),
      ];
      return ({ name }) => (name === acting ? tasks : []);
    }),
  ],
});

interface Restore {
  /** The acting host. */
  readonly host: HostView;
  /** The hosts whose brokers run. */
  readonly members: readonly string[];
  readonly restored: readonly Entity[];
  readonly state: Entities;
}

/** If a restore sets the administrator's password: warns, and records that ts-play has set it, so that site.ts may change it. */
function recordAdministrator(
  { warn }: Pick<StepContext<unknown>, 'warn'>,
  { host, members, restored, state }: Restore,
): readonly Task[] {
  const name = host.setting(joinSettings, 'rabbit_admin_user');
  const changes =
    restored.find((each) => hasResource(each, entityName('user', name)))?.differences(state) ?? [];
  if (!changes.some(({ what }) => what === 'user' || what === 'password')) return [];
  warn(
    `the administrator ${name} gets the password from the restored file. If rabbit_admin_password has changed since then, run ts-play site.ts to set the current password again`,
  );
  return members.map((on) =>
    bookkeeping(action({ title: `record the password of ${name}`, run: recordPassword(name) }, { on })),
  );
}

/** A plain import puts all queues on one broker, and classic queues cannot be moved afterwards. */
function withSpreadQueues(entity: Entity): Entity {
  return {
    ...entity,
    edits: (state, changes) =>
      entity.edits(state, changes).map((edit) => (edit.do === 'import' ? { ...edit, spread: true } : edit)),
  };
}

/** A step whose refusals fail one host. They concern the cluster, and one that is thrown would be shown for each broker. */
function refusingOnce(name: string, body: StepBody<NoVars>): Step<NoVars> {
  return step(name, async (context) => {
    try {
      return await body(context);
    } catch (thrown) {
      if (!(thrown instanceof PlayError) || thrown.kind !== 'failed') throw thrown;
      const { what, why, next } = thrown;
      const holds = () => [what, why].filter(Boolean).join(':\n');
      const refusal = check({
        that: 'the definitions can be restored',
        probe: sh`:`,
        holds,
        ...(next && { next }),
      });
      return (host) => (host.name === context.hosts[0]?.name ? [refusal] : []);
    }
  });
}

/** How the saved definitions differ from the cluster. */
interface Lost {
  readonly missing: readonly Entity[];
  /** They exist, but with other values. */
  readonly different: readonly Entity[];
}

function compare(saved: readonly Entity[], state: Entities): Lost {
  const changed = saved.map((entity) => ({ entity, changes: entity.differences(state) }));
  const isMissing = ({ changes }: (typeof changed)[number]) => changes.some(({ from }) => from === 'absent');
  return {
    missing: changed.filter(isMissing).map(({ entity }) => entity),
    different: changed
      .filter((each) => !isMissing(each))
      .filter(({ entity, changes }) => changes.length > 0 || entity.refusal?.(state) !== undefined)
      .map(({ entity }) => entity),
  };
}

/** Empty if it is unknown. */
function clusterIdOf({ globalParameters }: Entities): string {
  return String(globalParameters.find(({ name }) => name === 'internal_cluster_id')?.value ?? '');
}

/** Why definitions of another cluster are refused; undefined if both are the same cluster, or if that is unknown. */
function otherCluster(document: string, state: Entities): string | undefined {
  const { cluster_id: saved } = JSON.parse(document) as { readonly cluster_id?: string };
  const id = clusterIdOf(state);
  return saved && id && saved !== id
    ? `they were saved in the cluster ${saved}, and this one is ${id}`
    : undefined;
}

/** The differences as text. @param all whether different entities are restored, too */
function describe({ missing, different }: Lost, all: boolean): string {
  const list = (title: string, entities: readonly Entity[]) =>
    entities.length === 0 ? [] : [title, ...entities.map((entity) => `  ${entity.title}`)];
  return [
    ...list('missing:', missing),
    ...list(all ? 'different:' : 'different, and kept without --changed:', different),
    missing.length + different.length === 0
      ? 'nothing is missing or different'
      : 'Definitions contain no messages: a restored queue is empty.',
  ].join('\n');
}
