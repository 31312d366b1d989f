import type {
  ClusterState,
  ObservedClient,
} from '../../../../roles/domain/migration/report/cluster-state.ts';
import { evaluate } from '../../../../roles/domain/migration/report/evaluate.ts';
import type { Target } from '../../../../roles/domain/migration/report/model.ts';
import { blockersOf, reportOf } from '../../../../roles/domain/migration/report/render.ts';
import type { Policy } from '../../../../roles/domain/rabbitmq/node/snapshot.ts';

export const MIB = 1024 * 1024;
export const filled = (messages: number, bytes: number) => ({
  messages,
  bytes,
  persistentMessages: messages,
  persistentBytes: bytes,
});
export const policy = (
  name: string,
  definition: Policy['definition'],
  more: Partial<Policy> = {},
): Policy => ({
  ...{ vhost: '/', name, pattern: '.*', applyTo: 'queues', priority: 0, definition },
  ...more,
});
export const client = (more: Partial<ObservedClient>): ObservedClient => ({
  ...{
    vhost: '/',
    user: 'app',
    label: null,
    product: null,
    peer: '192.0.2.1',
    frameMax: 131072,
    consumers: [],
  },
  ...more,
});

/** Evaluates a move from 3.10 to 4.1, unless the arguments say otherwise. `of` gives the outcome and the rules of one subject. */
export function evaluated(given: Partial<ClusterState>, wanted: Partial<Target> = {}) {
  const clusterState: ClusterState = {
    ...{
      version: '3.10.8',
      maxMessageSize: 128 * MIB,
      permitted: {},
      plugins: { enabled: [], available: [] },
    },
    ...{ disks: [], vhosts: [{ name: '/', largest: 0 }], queues: [], exchanges: [], bindings: [], links: [] },
    ...{ policies: [], operatorPolicies: [], clients: [] },
    ...given,
  };
  const target: Target = {
    ...{
      way: 'blue-green',
      version: '4.1.3',
      maxMessageSize: 16 * MIB,
      permitted: {},
      disks: [],
      classic: [],
      accept: [],
    },
    ...wanted,
  };
  const evaluation = evaluate(clusterState, target);
  const of = (id: string) => {
    const found = evaluation.verdicts.find((each) => each.id === id);
    return [found?.outcome, ...(found?.remarks.map(({ rule }) => rule) ?? [])].join(' ');
  };
  return {
    ...evaluation,
    of,
    blockers: blockersOf(evaluation),
    text: reportOf(clusterState, target, evaluation).text,
  };
}
