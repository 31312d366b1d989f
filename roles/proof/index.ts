import { join } from 'node:path';
import { action, defineOperation, sh, step } from '../../lib/index.ts';
import { undoFaults } from './fault.ts';
import { runName } from './ledger/record.ts';
import { runParams } from './params.ts';
import { begin, cleanUp, warmUp } from './run/begin.ts';
import { collect } from './run/collect.ts';
import { awaitFaultEnd, injectFaults } from './run/inject.ts';
import type { Context } from './run/run.ts';
import { settle, stop } from './run/settle.ts';
import { scenarioNamed } from './scenarios.ts';
import { CLIENT } from './site.ts';

export { proofParams } from './params.ts';
export { type PlannedRun, proofRuns, withController } from './plan.ts';
export { proofVerdict } from './verdict.ts';

const STEPS = [
  ['clean up', cleanUp],
  ['start the clients', begin],
  ['wait for confirms', warmUp],
  ['inject the faults', injectFaults],
  ['wait until the faults end', awaitFaultEnd],
  ...settle.map((each) => ['wait for the recovery', each] as const),
  ['stop the clients', stop],
  ['write the record', collect],
] as const;

/** One run of a scenario. It is played on `localhost`. */
export const proofRun = defineOperation({
  name: 'rabbit-prove',
  description:
    'Runs clients under load, injects a fault, and records confirmed messages, lost messages and outages.',
  params: runParams,
  validate: ({ scenario }) => void scenarioNamed(scenario),
  steps: (params) => STEPS.map(([name, body]) => step(name, (context: Context) => body(context, params))),
});

/** Tasks that clean up after a failed run. Without them, the timers on the hosts end the faults a little later. */
export function undoRun(ledger: string, scenario: string, run: number, hosts: readonly string[]) {
  const work = join(ledger, 'runs', runName({ scenario, run }));
  return [
    action({ title: 'stop the clients', run: sh`${process.execPath} ${CLIENT} kill ${work}` }),
    ...hosts.map((on) => action({ title: 'undo the fault', run: undoFaults }, { on })),
  ];
}
