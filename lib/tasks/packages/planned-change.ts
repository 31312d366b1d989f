import { defineFact, type Reply } from '../../model/fact.ts';
import type { Change, TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { defineInterrupted, prepareApt, setReading } from './managers/apt-get.ts';
import { parseDnfPlan } from './managers/dnf-table.ts';
import { type ManagerName, removedNames } from './managers/manager.ts';
import { managerIn, managerOf, withManager } from './managers/managers.ts';

interface PlannedState {
  readonly manager: ManagerName;
  /** What the manager's simulation does. */
  readonly planned: readonly Change[];
}

/**
 * The task type for a command that chooses its packages itself. The changes are those of its simulation.
 * @param what its changes, as in `upgrades`
 * @param setUpApt runs before apt-get
 */
export function plannedType<Want>(
  own: Pick<TaskType<Want, PlannedState>, 'name' | 'argumentShape' | 'title' | 'validate'>,
  what: string,
  commandOf: (want: Want, manager: ManagerName) => readonly string[],
  setUpApt: (want: Want) => Script | false = () => false,
): TaskType<Want, PlannedState> {
  return {
    ...own,
    sideEffects: () => 'anything',
    fact: (want) =>
      defineFact({
        name: `${what} of packages`,
        script: withManager((name) =>
          name === 'apt'
            ? lines(
                defineInterrupted,
                setReading,
                setUpApt(want),
                sh`if interrupted; then echo interrupted; fi; apt-get -s -q -y $reading ${commandOf(want, name)} </dev/null`,
              )
            : sh`${name} --assumeno ${commandOf(want, name)} </dev/null`,
        ),
        parse: (reply) => parse(reply, what),
      }),
    diff({ planned }, _want, pending) {
      if (pending.some(({ type }) => type?.startsWith('package')))
        throw new Error(`the ${what} are not known yet`);
      return planned;
    },
    apply: (want, changes, { manager }) =>
      manager === 'apt'
        ? lines(prepareApt(removedNames(changes)), setUpApt(want), sh`get ${commandOf(want, manager)}`)
        : sh`${manager} -y ${commandOf(want, manager)} </dev/null`,
  };
}

function parse({ code, stdout, stderr }: Reply, what: string): PlannedState {
  const manager = managerIn(stdout);
  // dnf and yum end with an error when their question is answered with no.
  if (code !== 0 && !stdout.includes('Transaction Summary'))
    throw new Error(`${manager} can't plan the ${what} of packages: ${stderr}`);
  const added =
    manager === 'apt'
      ? [...stdout.matchAll(/^Inst (\S+) (?:\[(\S+)\] )?\((\S+)/gm)].map(([, name, from = 'absent', to]) => ({
          what: `package ${name}`,
          from,
          to,
        }))
      : [...parseDnfPlan(stdout)].map(([name, to]) => ({ what: `package ${name}`, to }));
  const removed = [...managerOf(manager).removals(stdout)].map(([name, from]) => ({
    what: `package ${name}`,
    from,
    to: 'absent',
  }));
  const unfinished = /^interrupted$/m.test(stdout)
    ? [{ what: 'installation', from: 'interrupted', to: 'finished' }]
    : [];
  return { manager, planned: [...unfinished, ...added, ...removed] };
}
