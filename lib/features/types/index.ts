import { wholeRunOf } from '../../model/external.ts';
import type { Feature } from '../../run/feature.ts';
import { findTypesFile } from './types-file.ts';

/** Warns if the file that `ts-play types` has generated no longer matches the variables. */
export const types: Feature = {
  async prepare({ givenInventory: inventory, warnings }, next) {
    const checked = await next();
    const file = findTypesFile(inventory.playbookFolder);
    if (file === undefined || wholeRunOf(checked.playbook)) return checked;
    const { staleTypes } = await import('./stale-types.ts');
    const uses = checked.playbook.plays.flatMap(({ roles = [] }) => roles);
    const stale = staleTypes(
      file,
      uses.flatMap(({ source }) => (source?.files ? source : [])),
      inventory,
    );
    if (stale !== undefined) warnings.add(stale, 'stale-types');
    return checked;
  },
};
