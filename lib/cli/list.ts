import type { ListedPlay } from '../features/listing.ts';
import type { PreparedRun } from '../run/prepare/check-input.ts';
import { declaredTags, hasAllTags } from '../run/prepare/steps/unknown-tags.ts';
import { plural } from '../util/text/plural.ts';

/** `--list-hosts`: the hosts of each play. */
export function hostLines({ plays }: PreparedRun): readonly string[] {
  return plays.flatMap(({ name, play, hosts }) => [
    `play ${name} (${play.hosts}): ${plural(hosts.length, 'host')}`,
    ...hosts.map((host) => `  ${host.name}`),
  ]);
}

/** `--list-tasks`: the tasks of each play, as far as they are known without contacting a host. */
export function taskLines(plays: readonly ListedPlay[]): readonly string[] {
  return plays.flatMap(({ name, pattern, roles }) => [
    `play ${name} (${pattern})`,
    ...roles.flatMap((role) => [
      ['preTasks', 'tasks'].includes(role.name) ? `  ${role.name}` : `  role ${role.name}`,
      ...(role.steps ?? [{ tasks: role.tasks }]).flatMap(({ name: step, tasks }) => {
        const titles = tasks.map((title) => `    ${title ?? '(more tasks, which only a run knows)'}`);
        return step === undefined ? titles : [`    step: ${step}`, ...titles.map((title) => `  ${title}`)];
      }),
    ]),
  ]);
}

/** `--list-tags`: the tags that are known without contacting a host. Adds a warning if a run may have more. */
export function listedTags({ playbook, steps, stepTags, warnings }: PreparedRun): readonly string[] {
  if (!hasAllTags(steps))
    warnings.add(
      'the list of tags may be incomplete, because some tasks are known only during a run',
      'incomplete-list',
    );
  return [...new Set([...declaredTags(playbook), ...stepTags])].sort();
}
