import { createHash } from 'node:crypto';

export type Pick = <T>(items: readonly T[]) => T;

/** Returns a function that picks an item. The same seed gives the same sequence. */
export function picker(seed: number): Pick {
  let count = 0;
  return <T>(items: readonly T[]) => {
    count += 1;
    return items[createHash('sha256').update(`${seed} ${count}`).digest().readUInt32BE() % items.length] as T;
  };
}
