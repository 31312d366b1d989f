// The floor: the time of ssh and sh alone.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { names, root } from './lab.mjs';

/** Writes one script for each host. @returns a function that runs all three in parallel and returns the milliseconds */
export async function prepareFloor(lab, temp) {
  // The same Erlang code as in the roles. It exists because the clone was compiled before the lab was started.
  const { callOf } = await import('../../dist/roles/domain/rabbitmq/erlang/program.js');
  const checks = await readFile(join(root, 'spec', 'bench', 'floor.sh'), 'utf8');
  for (const host of names) {
    const settings = `expression=${quote(callOf('snapshot:live'))}\nproxy=${host === 'hadoop003' ? '' : 'yes'}\nhosts=${quote(names.join(' '))}\n`;
    await writeFile(join(temp, `floor-${host}.sh`), settings + checks);
  }
  const each = `for h in ${names.join(' ')}; do
  ssh -F ${lab.sshConfig} "$h" sh -s <${temp}/floor-$h.sh >${temp}/floor-$h.out 2>&1 & pids="$pids $!"
done
for p in $pids; do wait "$p" || exit 1; done`;
  return async () => {
    const { ms } = await lab.enter(['sh', '-c', `pids=\n${each}`]).catch(async (error) => {
      const outputs = await Promise.all(
        names.map((host) => readFile(join(temp, `floor-${host}.out`), 'utf8').catch(() => '')),
      );
      throw new Error(`${error.message}\n${outputs.join('\n')}`);
    });
    return ms;
  };
}

function quote(text) {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
