import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { paired } from '../baseline.mjs';
import { names, root } from '../lab.mjs';
import { alternate, ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';

export const rounds = 3;

const HOSTS = 500;
/** sshd refuses some logins when more than ten wait for it at the same time. */
const FORKS = 24;

/** One command on many hosts, compared with nothing but the logins. Each host of the lab has many names. */
export async function adHoc({ lab, temp, rounds: count }) {
  await lab.up();
  const targets = Array.from({ length: HOSTS }, (_, index) => names[index % names.length]);
  const inventory = join(temp, 'many.json');
  const hosts = Object.fromEntries(
    targets.map((target, index) => [`host${index}`, { ansible_host: target }]),
  );
  const vars = { ansible_user: 'root', ansible_ssh_common_args: `-F ${lab.sshConfig}` };
  await writeFile(inventory, JSON.stringify({ all: { hosts, vars } }));
  const list = join(temp, 'many');
  await writeFile(list, `${targets.join('\n')}\n`);

  const what = `\`ts-play exec all -- true\` on ${HOSTS} hosts`;
  const args = ['exec', 'all', '-i', inventory, '-f', String(FORKS), '--', 'true'];
  const exec = async () => (await lab.enter([process.execPath, join(root, 'lib/bin.mjs'), ...args])).ms;
  const logins = ['xargs', '-a', list, '-P', String(FORKS), '-I{}', 'ssh', '-F', lab.sshConfig, '{}', 'true'];
  const took = await alternate(
    { exec: paired(what, exec), logins: async () => (await lab.enter(logins)).ms },
    count,
  );
  return [
    row({
      what,
      measured: times(took.exec),
      against: `\`ssh HOST true\` ${HOSTS} times, ${FORKS} at a time: ${times(took.logins)}`,
      figure: ratio(took.exec, took.logins),
      bound: 'most',
      target: 1,
      unit: '×',
    }),
  ];
}
