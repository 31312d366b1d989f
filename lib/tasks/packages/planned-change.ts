import { pendingStates } from '../../model/resources/predicted.ts';
import type { Change, TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { defineInterrupted, prepareApt, setReading } from './managers/apt-get.ts';
import { parseDnfPlan } from './managers/dnf-table.ts';
import { type ManagerName, removedNames } from './managers/manager.ts';
import { managerIn, managerOf, withManager } from './managers/managers.ts';
import { OLD_LISTS, oldListsProbe } from './package-lists.ts';

interface PlannedState {
  readonly manager: ManagerName;
  /** What the manager's simulation does. */
  readonly planned: readonly Change[];
  /** Whether apt's lists are missing or older than a week. dnf refreshes its metadata itself. */
  readonly hasOldLists: boolean;
}

/**
 * The task type for a command that chooses its packages itself. The changes are those of its simulation.
 * @param what its changes, as in `upgrades`
 * @param setUpApt runs before apt-get
 */
export function plannedType<Want>(
  own: Pick<TaskType<Want, PlannedState>, 'name' | 'argumentShape' | 'title' | 'validate' | 'warnings'>,
  what: string,
  commandOf: (want: Want, manager: ManagerName) => readonly string[],
  setUpApt: (want: Want) => Script | false = () => false,
): TaskType<Want, PlannedState> {
  return {
    ...own,
    sideEffects: () => 'anything',
    fact: (want) => ({
      name: `${what} of packages`,
      script: withManager((name) =>
        name === 'apt'
          ? lines(
              defineInterrupted,
              setReading,
              own.warnings && oldListsProbe,
              setUpApt(want),
              sh`if interrupted; then echo interrupted; fi; apt-get -s -q -y $reading ${commandOf(want, name)} </dev/null`,
            )
          : sh`${name} --assumeno ${commandOf(want, name)} </dev/null`,
      ),
      parse: (reply) => parse(reply, what),
    }),
    dependsOn: ({ type = '' }) => type.startsWith('package'),
    predict(state, _want, pending) {
      const mayRefresh = pending.some(({ type = '' }) => /^(?:package-lists|command|action)$/.test(type));
      // An earlier task may already remove or hold the package.
      const isSettled = ({ what: name }: Change) =>
        pendingStates(pending, 'package', name.replace('package ', '')).some(
          ({ state: wanted }) => wanted.exists === false || wanted.hold === true,
        );
      const planned = state.planned.filter((each) => !isSettled(each));
      return { ...state, planned, hasOldLists: state.hasOldLists && !mayRefresh };
    },
    diff: ({ planned }) => planned,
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
  return { manager, planned: [...unfinished, ...added, ...removed], hasOldLists: stdout.includes(OLD_LISTS) };
}
