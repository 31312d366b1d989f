import { definePlaybook, parseInventory, type RunResult, run, type Task } from '../../../lib/index.ts';
import { HOST } from './image.ts';
import { loginVars, type Machine } from './machine.ts';

/** Runs tasks with become. */
export function playOn(machine: Machine, tasks: readonly Task[]): Promise<RunResult> {
  const inventory = parseInventory(
    JSON.stringify({ all: { hosts: { [HOST]: loginVars(machine) } } }),
    'hosts.yml',
  );
  return run(definePlaybook({ plays: [{ name: 'tasks', hosts: 'all', become: true, tasks }] }), {
    inventory,
  });
}

export function errorsOf({ tasks }: RunResult): string {
  return JSON.stringify(tasks.flatMap(({ error }) => error ?? []));
}
