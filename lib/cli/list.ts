import type { PreparedRun } from '../run/prepare/prepare.ts';
import type { ListedPlay } from '../run/prepare/steps/listing.ts';

/** `--list-hosts`: the hosts of each play. */
export function hostLines({ plays }: PreparedRun): readonly string[] {
  return plays.flatMap(({ name, play, hosts }) => [
    `play ${name} (${play.hosts}): ${hosts.length} hosts`,
    ...hosts.map((host) => `  ${host.name}`),
  ]);
}

/** `--list-tasks`: the tasks of each play, as far as they are known without contacting a host. */
export function taskLines(plays: readonly ListedPlay[]): readonly string[] {
  return plays.flatMap(({ name, pattern, roles }) => [
    `play ${name} (${pattern})`,
    ...roles.flatMap((role) => [
      role.name === 'tasks' ? '  tasks' : `  role ${role.name}`,
      ...(role.steps ?? [{ tasks: role.tasks }]).flatMap(({ name: step, tasks }) => {
        const titles = tasks.map(
          (title) => `    ${title ?? '(more tasks, which depend on facts of the hosts)'}`,
        );
        return step === undefined ? titles : [`    step: ${step}`, ...titles.map((title) => `  ${title}`)];
      }),
    ]),
  ]);
}
