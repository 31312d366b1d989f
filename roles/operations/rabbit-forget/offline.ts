import { defineTask, lines, sh } from '../../../lib/index.ts';
import { askEvidence, type Evidence, FORGOTTEN_FOLDER } from '../../domain/rabbitmq/facts/evidence.ts';
import { underLock } from '../../domain/rabbitmq/scripts/commands.ts';
import type { NodeWant } from '../../domain/rabbitmq/tasks/forgotten.ts';
import { writer } from '../../domain/rabbitmq/writer/writer.ts';

/** Removes a node from the cluster on the disk of a stopped node, which can then start first. The others follow. */
export const forgottenOffline = defineTask<NodeWant, Evidence>({
  name: 'rabbit-forgotten-offline',
  title: ({ node }) => `forget ${node}, offline`,
  fact: () => askEvidence,
  diff: ({ members }, { node }) =>
    members.includes(node) ? [{ what: 'membership', from: node, to: 'none' }] : [],
  apply: ({ node }) =>
    lines(
      underLock,
      sh`if ! output=$(${writer.forget(node, { offline: true })} 2>&1); then
  case $output in
    *not_a_cluster_node* | *'not in the cluster'*) ;;
    *) printf '%s\n' "$output" >&2; exit 1 ;;
  esac
fi`,
      sh`mkdir -p ${FORGOTTEN_FOLDER}`,
      sh`: >${`${FORGOTTEN_FOLDER}/${node}`}`,
    ),
});
