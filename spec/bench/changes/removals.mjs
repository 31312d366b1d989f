// @ts-check
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execute } from '../execute.mjs';
import { root } from '../lab.mjs';
import { row } from '../table.mjs';

/** Files that leave a `pruned` block, on the local connection. @param {{ temp: string }} bench */
export async function removals({ temp }, count = 300) {
  const base = join(temp, 'removals');
  await writeFile(`${base}.ini`, 'here ansible_connection=local\n');
  /** @param {number} length */
  const play = async (length) => {
    await writeFile(
      `${base}.mjs`,
      `import { file, pruned } from 'ts-play';
const tasks = Array.from({ length: ${length} }, (_, n) => file({ path: ${JSON.stringify(base)} + n, content: 'x' }));
export default { plays: [{ name: 'files', hosts: 'all', tasks: pruned({ name: 'ts-play-benchmark', tasks }) }] };`,
    );
    const args = [
      `${base}.mjs`,
      '-i',
      `${base}.ini`,
      '--output',
      'json',
      '--confirm-removal',
      'ts-play-benchmark',
    ];
    const { stdout } = await execute(process.execPath, [join(root, 'lib/bin.mjs'), ...args]);
    return JSON.parse(stdout.trim().split('\n').at(-1) ?? '').hosts.here;
  };
  await play(count);
  const { changed, roundTrips } = await play(0);
  // The update of the block's records is a change too.
  if (changed !== count + 1) throw new Error(`ts-play changed ${changed} tasks, not ${count + 1}`);
  return [
    row({
      what: `${count} files that leave a \`pruned\` block: commands sent to the host`,
      measured: String(roundTrips),
      against: '',
      figure: roundTrips,
      bound: 'most',
      target: 10,
      unit: ' round trips',
    }),
  ];
}
