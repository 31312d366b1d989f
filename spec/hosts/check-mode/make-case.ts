import { dirname } from 'node:path/posix';
import { ResourceBook } from '../../../lib/run/predict/resource-book.ts';
import { below, chance, oneOf, pick, type Random, several, some } from '../../oracle/random.ts';
import type { Case, TaskCase } from './case.ts';
import { accountStart, accounts } from './kinds/accounts.ts';
import { fileStart, files } from './kinds/files.ts';
import { DONE, otherStart, others } from './kinds/others.ts';
import { serviceStart, services } from './kinds/services.ts';
import { made } from './playbook.ts';
import { ROOT } from './world.ts';

/** A task without what every task can have. */
export type Bare = Pick<TaskCase, 'type' | 'want'>;

const TAGS = ['one', 'two', 'always', 'never'];
const HANDLERS = ['first handler', 'second handler'];

/**
 * The tasks without those that contradict earlier ones: the engine refuses such tasks within a play, and in different plays they
 * would change the same things in every run.
 */
function consistent(tasks: readonly TaskCase[], folder: string): readonly TaskCase[] {
  const book = new ResourceBook();
  const units = tasks.flatMap(({ type, want }) => (type === 'service' ? [`/${want['name']}.service`] : []));
  return tasks.filter((task) => {
    const { path, state } = task.want;
    // This would set the mode in the second run, if a later task creates the file.
    if (
      task.type === 'line' &&
      state === 'absent' &&
      (task.want['mode'] ?? task.want['owner'] ?? task.want['group'])
    )
      return false;
    if (state === 'absent' && units.some((unit) => String(path).endsWith(unit))) return false;
    try {
      book.add([made(task, folder)]);
      return true;
    } catch {
      return false;
    }
  });
}

/**
 * A random playbook of up to ten tasks, and a random state of the host. Many of them are about the same things.
 * @param folder where the files are that tasks send
 */
export function makeCase(random: Random, folder: string): Case {
  // Programs of systemd and of accounts take longest, so that not every case has them.
  const withServices = chance(random, 0.15);
  const withAccounts = chance(random, 0.3);
  const makers = [
    () => [files(random)],
    () => [files(random)],
    () => [others(random)],
    ...(withAccounts ? [() => [accounts(random)]] : []),
    ...(withServices ? [() => services(random), () => services(random)] : []),
  ];
  const bare = several(random, withServices ? 4 : 9, () => oneOf(random, makers)).flat();
  const all = bare
    .map(
      (task): TaskCase => ({
        ...task,
        stage: stageOf(task, random),
        ...(task.type !== 'flushHandlers' && chance(random, 0.3)
          ? { notify: several(random, 2, () => pick(random, handlersFor(task))) }
          : {}),
        ...(chance(random, 0.2) ? { tags: some(random, TAGS, 0.4) } : {}),
      }),
    )
    .sort((one, other) => one.stage - other.stage);
  const tasks = consistent(all, folder);
  const own = [...new Set(tasks.flatMap((task) => task.tags ?? []))];
  const folders = new Set(
    tasks.map(({ want }) => dirname(String(want['path']))).filter((path) => path.startsWith(ROOT)),
  );
  return {
    start: [
      // Most playbooks make sense.
      ...some(random, [...folders], 0.93).map((path) => `mkdir -p ${path}`),
      ...some(random, DONE, 0.7).map((path) => `echo ok >${path}`),
      ...(withAccounts ? several(random, 4, () => accountStart(random)) : []),
      ...several(random, 9, () => oneOf(random, [() => fileStart(random), () => otherStart(random)])),
      ...(withServices ? several(random, 5, () => serviceStart(random)) : []),
    ],
    tasks,
    ...(own.length > 0 && chance(random, 0.3) ? { tags: [pick(random, own)] } : {}),
    ...(own.length > 0 && chance(random, 0.2) ? { skipTags: [pick(random, own)] } : {}),
  };
}

function handlersFor({ want: { path } }: Bare): readonly string[] {
  const [, unit] = /system\/(case\d)\.service/.exec(String(path)) ?? [];
  return unit === undefined ? HANDLERS : [`restart ${unit}`, `reload ${unit}`, ...HANDLERS];
}

/** A unit's files come before its service. */
function stageOf({ type, want }: Bare, random: Random): TaskCase['stage'] {
  if (String(want['path']).includes('/systemd/')) return 0;
  return type === 'service' ? 3 : (below(random, 4) as TaskCase['stage']);
}
