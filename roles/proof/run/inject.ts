import { join } from 'node:path';
import { action, file, sh } from '../../../lib/index.ts';
import { bookkeeping } from '../../domain/markers/out-of-service.ts';
import { inject } from '../fault.ts';
import { playbook } from './playbook.ts';
import type { RunStep } from './run.ts';

/** Injects the faults of the scenario, or runs its playbooks. */
export const injectFaults: RunStep = async (run) => {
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
export const awaitFaultEnd: RunStep = (run) => {
  if (run.scenario.faults === undefined) return [];
  const { seconds } = run;
  return [
    action(
      { title: `wait ${seconds} s until the fault ends`, run: sh`sleep ${seconds + 2}` },
      { timeLimit: seconds + 60 },
    ),
  ];
};
