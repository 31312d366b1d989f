import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eachWorld, type Played, type World, withReplacements } from '../features/undo/world.ts';

/**
 * A new world for each test, with these programs in place of the machine's. They start in its root.
 * @param paths the absolute paths that are moved below that root
 */
export function eachStandInHost(
  programs: Readonly<Record<string, string>>,
  paths: readonly string[] = [],
): () => World {
  const world = eachWorld();
  const replacements: [string, string][] = [];
  withReplacements(() => replacements);
  beforeEach(() => {
    const { top, root } = world();
    mkdirSync(join(top, 'bin'));
    for (const [name, script] of Object.entries(programs))
      writeFileSync(join(top, 'bin', name), `#!/bin/sh\ncd ${root}\n${script}`, { mode: 0o755 });
    replacements.length = 0;
    replacements.push(['LC_ALL=C PATH=', `LC_ALL=C PATH=${top}/bin:`]);
    for (const path of paths) {
      mkdirSync(root + path, { recursive: true });
      replacements.push([path, root + path]);
    }
  });
  return world;
}

/** The status of each task. */
export function statusesOf({ events }: Played): string {
  return events.flatMap((event) => (event.type === 'task' ? event.status : [])).join(' ');
}

export function times<T>(count: number, make: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, index) => make(index));
}
