import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { INVENTORY } from '../support/lab.ts';
import { folder } from '../tasks/world.ts';

/** Writes the inventory of the lab without some hosts. @param numbers their last digits */
export function inventoryWithout(numbers: string): string {
  const path = join(folder, `without-${numbers}.yml`);
  writeFileSync(
    path,
    readFileSync(INVENTORY, 'utf8').replace(new RegExp(`^ {8}hadoop00[${numbers}]:\n( {10}.*\n)*`, 'gm'), ''),
  );
  return path;
}
