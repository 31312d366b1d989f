import { defineTask } from '../../model/define-task.ts';
import type { GivenTaskOptions, Task } from '../../model/task.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { plannedType } from './planned-change.ts';

/** The package manager decides which packages are unused. It keeps those on hold or from `packages`. */
export interface PackageAutoremoveWant {
  /** apt: also delete the configuration files of the removed packages. */
  readonly purge?: boolean | undefined;
}

const autoremove = defineTask(
  plannedType<PackageAutoremoveWant>(
    {
      name: 'package-autoremove',
      argumentShape: SHAPES.PackageAutoremoveWant,
      title: () => 'removal of unused packages',
    },
    'removals',
    ({ purge }, manager) => ['autoremove', ...(purge && manager === 'apt' ? ['--purge'] : [])],
  ),
);

/**
 * Removes unused dependencies, like `apt autoremove`.
 * @example
 * packageAutoremove({ purge: true })
 */
export function packageAutoremove(want: PackageAutoremoveWant = {}, options?: GivenTaskOptions): Task {
  return autoremove(want, options);
}
