import { join } from 'node:path';
import { action, defineOperation, file, sh, step } from '../../lib/index.ts';
import { bookkeeping } from '../domain/markers/out-of-service.ts';
import { noDrainedHosts } from '../domain/rabbitmq/maintenance/drained.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { inject, undoFaults } from './fault.ts';
import { runName } from './ledger/record.ts';
import { runParams } from './params.ts';
import { begin, cleanUp, warmUp } from './run/begin.ts';
import { collect } from './run/collect.ts';
import { playbook } from './run/playbook.ts';
import { type Context, type RunStep, runOf, startedRun } from './run/run.ts';
import { settle, stop } from './run/settle.ts';
import { markRun } from './run/unstarted.ts';
import { scenarioNamed } from './scenarios.ts';
import { CLIENT } from './site.ts';

export { proofParams } from './params.ts';
export { type PlannedRun, proofRuns, withController } from './plan.ts';
export { proofVerdict } from './verdict.ts';

/** Injects the faults of the scenario, or runs its playbooks. */
const injectFaults: RunStep = async (run) => {
  const { scenario, own, work, seconds } = run;
  const playbooks = scenario.playbooks?.(own) ?? [];
  const faults = scenario.faults?.(await run.state(), own) ?? [];
  return [
    bookkeeping(
      file({
        path: join(work, 'faults.json'),
        content: JSON.stringify(faults.map(({ on, what }) => ({ on, what }))),
      }),
    ),
    ...faults.map((fault) =>
      action({ title: `${scenario.name}: ${fault.what}`, run: inject(fault, seconds) }, { on: fault.on }),
    ),
    ...playbooks.map((each) => playbook(run, each, 'playbooks')),
  ];
};

/** Waits until the fault has ended. */
const awaitFaultEnd: RunStep = (run) => {
  if (run.scenario.faults === undefined) return [];
  const { seconds } = run;
  return [
    action(
      { title: `wait ${seconds} s until the fault ends`, run: sh`sleep ${seconds + 2}` },
      { timeLimit: seconds + 60 },
    ),
  ];
};

/** Runs one fault-injection scenario once. It is played on `localhost`. */
export const proofRun = defineOperation({
  name: 'rabbit-prove',
  ...CLUSTER_ROLE,
  description:
    'Runs clients under load, injects a fault, and records confirmed messages, lost messages and outages.',
  params: runParams,
  validate: ({ scenario }) => void scenarioNamed(scenario),
  // A fault in addition to a drain is an outage. A preflight would not stop the runs, because their plays have `always`.
  gates: ({ brokers, proxies, scenario, run }) => [
    noDrainedHosts(async (context) => {
      await markRun(context, runName({ scenario, run }), 'unstarted');
      return [...new Set([...context.group(brokers), ...context.group(proxies)])];
    }),
  ],
  steps(params) {
    const ofRun = (name: string, tasksOf: RunStep, find: typeof runOf | typeof startedRun = startedRun) =>
      step(name, async (context: Context) => {
        const run = await find(context, params);
        const tasks = run ? await tasksOf(run, context) : [];
        return () => tasks;
      });
    return [
      ofRun('clean up', cleanUp, runOf),
      ofRun('start the clients', begin, runOf),
      ofRun('wait for confirms', warmUp),
      ofRun('inject the faults', injectFaults),
      ofRun('wait until the faults end', awaitFaultEnd),
      ...settle.map((each) => ofRun('wait for the recovery', each)),
      ofRun('stop the clients', stop),
      ofRun('write the record', collect),
    ];
  },
});

/** Tasks that clean up after a failed run. Without them, the timers on the hosts end the faults a little later. */
export function undoRun(ledger: string, scenario: string, run: number, hosts: readonly string[]) {
  const work = join(ledger, 'runs', runName({ scenario, run }));
  return [
    action({ title: 'stop the clients', run: sh`${process.execPath} ${CLIENT} kill ${work}` }),
    ...hosts.map((on) => action({ title: 'undo the fault', run: undoFaults }, { on })),
  ];
}
