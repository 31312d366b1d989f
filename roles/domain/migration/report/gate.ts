import { defineHandoff, type Gate, type StepContext, type VarsSchema } from '../../../../lib/index.ts';
import { PARTIAL_CLUSTER } from '../../self-contained-steps.ts';
import type { ClusterState } from './cluster-state.ts';
import { evaluate } from './evaluate.ts';
import type { Evaluation, Target } from './model.ts';
import { blockersOf, reportOf } from './render.ts';

/** The parameters of both migrations that answer the report. */
export const reportParams = {
  accept: {
    type: 'array',
    items: { type: 'string' },
    default: [],
    description: 'Problems that should not block the migration. Use the names from the `--check` report.',
  },
  classic: {
    type: 'array',
    items: { type: 'string' },
    default: [],
    description: 'Queues that stay classic and unreplicated, as named in the `--check` report.',
  },
} as const satisfies VarsSchema['properties'];

const blockers = defineHandoff<readonly string[]>({
  name: 'blockers of the migration',
  from: 'the report of the migration',
  scope: 'run',
});

/** Shows the report in a step. Its play has no tasks, and the next one needs the gate {@link noBlockers}. */
export function showReport(
  { report, warn, handOff }: Pick<StepContext<unknown>, 'report' | 'warn' | 'handOff'>,
  clusterState: ClusterState,
  target: Target,
): Evaluation {
  const evaluation = evaluate(clusterState, target);
  report(reportOf(clusterState, target, evaluation));
  for (const name of evaluation.unusedAccept) warn(`--accept ${name} names no blocker, or several`);
  handOff(blockers, blockersOf(evaluation));
  return evaluation;
}

/** Ends the run after {@link showReport}, also in check mode. It holds if no report was shown, as when a migration continues. */
export const noBlockers: Gate = {
  name: 'nothing blocks the migration',
  allow: PARTIAL_CLUSTER,
  at: ['before'],
  check: ({ received }) => received(blockers, () => []),
};
