import { proofRun, proofVerdict } from '../proof/index.ts';
import { asRole } from './as-role.ts';

export { type PlannedRun, proofRuns, undoRun, withController } from '../proof/index.ts';

const { properties } = proofRun.params;

/** Both roles had all variables, and only the ledger was required. */
const params = {
  ...proofRun.params,
  required: ['ledger'],
  properties: {
    ...properties,
    scenario: { ...properties.scenario, default: 'control' },
    run: { ...properties.run, default: 1 },
    runs: { ...proofVerdict.params.properties.runs, default: [] },
  },
} as const;

/** @deprecated Use `proofRun` of `ts-play/proof`. */
export const rabbitProve = asRole('prove_', { params, definition: proofRun.definition });

/** @deprecated Use `proofVerdict` of `ts-play/proof`. */
export const rabbitVerdict = asRole('prove_', { params, definition: proofVerdict.definition });
