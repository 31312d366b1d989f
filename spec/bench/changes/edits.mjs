// @ts-check
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { paired } from '../baseline.mjs';
import { execute } from '../execute.mjs';
import { root } from '../lab.mjs';
import { alternate, ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';

const KEYS = Array.from({ length: 20 }, (_, n) => `key_${n} = some_value\n`).join('');
const INI = Array.from({ length: 2160 }, (_, n) => `[section${n}]\n${KEYS}`).join('');

/** Many edits of one file, on the local connection. @param {{ temp: string, rounds: number }} bench */
export async function edits({ temp, rounds }) {
  const base = join(temp, 'edits');
  await writeFile(
    `${base}.json`,
    JSON.stringify({ all: { hosts: { here: { ansible_connection: 'local' } } } }),
  );
  /** @param {string} text @param {number} count @param {string} task the code of the task with the index `n` */
  const play = async (text, count, task) => {
    await writeFile(`${base}.conf`, text);
    await writeFile(
      `${base}.mjs`,
      `import * as t from 'ts-play';
const path = ${JSON.stringify(`${base}.conf`)};
export default t.definePlaybook({ plays: [{ name: 'edits', hosts: 'all', tasks: Array.from({ length: ${count} }, (_, n) => ${task}) }] });`,
    );
    const start = ['--import', join(root, 'spec/bench/usage.mjs'), join(root, 'lib/bin.mjs')];
    const args = [...start, `${base}.mjs`, '-i', `${base}.json`, '--output', 'json'];
    const { stdout } = await execute(process.execPath, args, { env: { USAGE: `${base}.usage` } });
    const { changed } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '').hosts.here;
    if (changed !== count) throw new Error(`ts-play changed ${changed} tasks, not ${count}`);
    return JSON.parse(await readFile(`${base}.usage`, 'utf8')).cpuMs;
  };
  /** @param {number} count */
  const settings = (count) =>
    play(INI, count, "t.iniSetting({ path, section: 'section' + n * 100, key: 'key_3', value: 1 })");
  const what = `20 \`iniSetting\` tasks that all change a file of ${Math.round(INI.length / 1000)} kB: CPU time of the controller`;
  const took = await alternate({ many: paired(what, () => settings(20)), one: () => settings(1) }, rounds);
  return [
    row({
      what,
      measured: times(took.many),
      against: `one task: ${times(took.one)}`,
      figure: ratio(took.many, took.one),
      bound: 'most',
      target: 2,
      unit: '×',
    }),
  ];
}
