// @ts-check
// The project of `ts-play init --template server`, on a new and distant host.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isBaseline, paired } from '../baseline.mjs';
import { HOST } from '../changes/route.mjs';
import { tsPlay } from '../lab.mjs';
import { alternate } from '../measure.mjs';
import { times } from '../table.mjs';
import { publicKey } from '../task-types/case.mjs';

const PEOPLE = 20;
const DELAY = 50;

/** Each version runs its own template. @param {{ typesLab: import('../lab.mjs').Lab, temp: string, rounds: number }} bench */
export async function server({ typesLab: lab, temp, rounds }) {
  const team = Object.fromEntries(Array.from({ length: PEOPLE }, (_, n) => [`person${n}`, [publicKey(n)]]));
  let trips = 0;
  const firstRun = async () => {
    const cwd = join(temp, isBaseline() ? 'server-baseline' : 'server');
    if (!existsSync(cwd)) await tsPlay(['init', cwd, '--template', 'server']);
    await lab.fresh();
    const key = (await readFile(join(lab.folder, 'id_ed25519.pub'), 'utf8')).trim();
    const vars = { admin_user: 'sysadmin', admin_keys: [key], team, open_ports: [22, 80, 443] };
    const login = { ansible_connection: 'lab', lab_name: lab.name, ansible_user: 'root' };
    await writeFile(join(cwd, 'group_vars/servers.yml'), JSON.stringify(vars));
    await writeFile(join(cwd, 'inventory.yml'), JSON.stringify({ servers: { hosts: { [HOST]: login } } }));
    // Fills the caches.
    await tsPlay(['site.ts', '--check'], { cwd });
    await lab.delay(DELAY);
    const { ms, stdout } = await tsPlay(['site.ts', '--output', 'json'], { cwd });
    if (!isBaseline()) trips = JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '').hosts[HOST].roundTrips;
    const working =
      'for home in /home/person*; do test -s $home/.ssh/authorized_keys && runuser -u $(basename $home) -- sudo -n whoami; done';
    const state = await lab.exec(HOST, `${working}; ufw status | head -1`);
    assert.equal(state.stdout, `${'root\n'.repeat(PEOPLE)}Status: active\n`);
    return ms;
  };
  const what = `\`server\` template: first run for ${PEOPLE} people, ${DELAY} ms latency`;
  const { own } = await alternate(
    { own: paired(what, firstRun, { needsWarmUp: false, target: 0.33 }) },
    rounds,
  );
  return [{ what, measured: times(own), against: '', figure: `${trips} round trips`, met: true }];
}
