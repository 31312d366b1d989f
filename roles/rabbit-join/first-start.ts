import { defineTask, sh, type Task } from '../../lib/index.ts';
import { askBroker, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';

const placeholder = defineTask<Record<string, never>, Snapshot>({
  name: 'rabbit-first-start',
  title: () => "the cluster's other tasks, on all hosts",
  fact: () => askBroker,
  diff: () => [],
  apply: () => sh`:`,
});

/**
 * For check mode. The cluster's steps choose their tasks by what the brokers answer, so a plan can't list them for a broker
 * that has yet to be installed, started or joined.
 */
export const afterFirstStart = (): Task => ({ ...placeholder({}), standsForUnlisted: true });
