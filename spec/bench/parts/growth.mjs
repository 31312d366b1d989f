// @ts-check
import { fileURLToPath } from 'node:url';
import { execute } from '../execute.mjs';
import { ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';

export const rounds = 3;

const RUN = fileURLToPath(new URL('../grown-run.mjs', import.meta.url));
const BOTH = ['run', 'check'];
const SIZES = [
  { kind: 'hosts', few: 1000, what: 'in-memory hosts with 10 tasks', modes: BOTH, sides: ['controller'] },
  { kind: 'files', few: 300, what: 'converged files', modes: BOTH, sides: ['controller', 'host'] },
  { kind: 'new-files', few: 300, what: 'new files', modes: ['check'], sides: ['controller'] },
];

/**
 * The CPU time for ten times the hosts, and for ten times the files. The host of the files is this machine.
 * @param {{ temp: string, rounds: number }} options
 */
export async function growth({ temp, rounds: count }) {
  const rows = [];
  for (const { kind, few, what, modes, sides } of SIZES) {
    for (const mode of modes) {
      /** @type {(size: number) => Promise<Record<string, number>>} */
      const used = async (size) =>
        JSON.parse((await execute(process.execPath, [RUN, kind, String(size), mode, temp])).stdout);
      const pairs = [];
      for (let round = 0; round < count; round += 1)
        pairs.push({ small: await used(few), large: await used(10 * few) });
      for (const side of sides) {
        const small = pairs.map((pair) => pair.small[side]);
        const large = pairs.map((pair) => pair.large[side]);
        rows.push(
          row({
            what: `${(10 * few).toLocaleString('en')} ${what}${mode === 'check' ? ', `--check`' : ''}: CPU time of the ${side}`,
            measured: times(large),
            against: `${few.toLocaleString('en')}: ${times(small)}`,
            figure: ratio(large, small),
            bound: 'most',
            target: 12,
            unit: '×',
            rounds: count,
          }),
        );
      }
    }
  }
  return rows;
}
