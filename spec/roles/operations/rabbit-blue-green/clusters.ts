import type { Fact, NoVars, Play, RoleHost, StepContext, Task } from '../../../../lib/index.ts';
import type { SwitchDetails } from '../../../../roles/domain/migration/progress/switch.ts';
import type { ClusterState } from '../../../../roles/domain/migration/report/cluster-state.ts';
import type { Term } from '../../../../roles/domain/migration/terms/terms.ts';
import { entities } from '../../domain/rabbitmq/entity-state.ts';
import { context, down, known, running } from '../../domain/rabbitmq/nodes.ts';
import { packed } from '../../domain/rabbitmq/packed.ts';
import { health } from '../../domain/rabbitmq/views.ts';

export const clusterStateWith = (more: Partial<ClusterState> = {}): ClusterState => ({
  ...{ version: '3.10.8', maxMessageSize: 1, permitted: {}, plugins: { enabled: [], available: [] } },
  ...{ disks: [], exchanges: [], bindings: [], links: [], clients: [], queues: [] },
  ...{ vhosts: [{ name: '/', largest: 0 }], policies: [], operatorPolicies: [] },
  ...more,
});

const GROUPS: Readonly<Record<string, readonly string[]>> = {
  blue: ['old'],
  brokers: ['new'],
  proxies: ['p1', 'p2'],
};

/** The brokers `old` and `new`, and the proxies `p1` and `p2`. */
export interface Clusters {
  /** Of the stored progress. */
  readonly details?: Partial<SwitchDetails>;
  /** The ready servers of each HAProxy; null if it does not run. Default: `old`. */
  readonly servers?: Readonly<Record<string, readonly string[] | null>>;
  /** Null if the broker does not run. */
  readonly surveys?: Readonly<Record<string, Partial<ClusterState> | null>>;
  readonly terms?: Readonly<Record<string, readonly Term[]>>;
  /** The host that drain.ts has taken out of service. */
  readonly drained?: string;
  /** A host leaves its play when it gets a task with this title. */
  readonly failing?: string;
}

function answerOf(
  fact: string,
  host: string,
  { details, drained, servers = {}, surveys: clusterStates = {}, terms = {} }: Clusters,
) {
  const ready = servers[host] === undefined ? ['old'] : servers[host];
  const clusterState = clusterStates[host] === null ? undefined : clusterStateWith(clusterStates[host] ?? {});
  const answers: Readonly<Record<string, unknown>> = {
    'the progress of a migration': details && {
      ...{ way: 'blue-green', startedAt: 'then', serial: 1, phase: 'midway', next: 'go on' },
      details: { green: ['new'], classic: [], ...details },
    },
    'whether HAProxy admits clients': ready === null ? undefined : { held: true, servers: ready },
    'state of the broker': clusterState ? running(host) : down(host),
    "the cluster's health": clusterState && health(),
    'the queues and clients of the cluster': clusterState,
    'the queues of the cluster': clusterState,
    'the definitions of the cluster': clusterState && (terms[host] ?? []),
    'entities of the cluster': entities(),
    'whether the host is drained': host === drained,
    'the AMQP port': [5672],
    'the addresses of the host': [],
    'IPv4 addresses': [],
    'recorded cluster addresses': [],
    'the results of the migration': { moved: [] },
  };
  if (!(fact in answers) && !/installed/.test(fact)) throw new Error(`no answer for ${fact}`);
  return answers[fact];
}

/** Runs the steps of plays, which all get the same answers. */
export function simulation(clusters: Clusters) {
  const all: readonly RoleHost<NoVars>[] = Object.values(GROUPS)
    .flat()
    .map((name) => ({ ...known(name, name), vars: {} }));
  const reports: string[] = [];
  const tasks: { readonly host: string; readonly task: Task }[] = [];
  const query = async (asked: readonly { readonly name: string }[], fact: Fact<unknown>) =>
    new Map(
      asked.map(({ name }) => {
        const value = answerOf(fact.name, name, clusters);
        // The questions about all queues come in several forms.
        return [name, fact.timeLimit ? fact.parse(packed(value ?? null)) : value];
      }),
    );
  const made = context(
    all,
    {},
    {
      group: (name) => all.filter((host) => GROUPS[name]?.includes(host.name)),
      report: ({ title, text }) => void reports.push(`${title}\n${text}`),
      query: query as StepContext<NoVars>['query'],
    },
  );
  /** @returns `HOST: TITLE` of all tasks so far */
  async function run(plays: readonly Play[]): Promise<readonly string[]> {
    for (const { roles = [] } of plays) {
      let hosts = all;
      for (const step of roles.flatMap(({ steps }) => steps)) {
        const layout = await step({ ...made.context, hosts });
        const given = hosts.flatMap((host) => layout(host).map((task) => ({ host: host.name, task })));
        tasks.push(...given);
        hosts = hosts.filter(
          ({ name }) => !given.some(({ host, task }) => host === name && task.title === clusters.failing),
        );
      }
    }
    return tasks.map(({ host, task }) => `${host}: ${task.title}`);
  }
  return { ...made, reports, tasks, run };
}
