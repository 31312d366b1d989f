import { existsSync } from 'node:fs';
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Ansible } from '../ansible.mjs';
import { cacheOr, paired } from '../baseline.mjs';
import { alternate, ratio } from '../measure.mjs';
import { play } from '../site.mjs';
import { assertComplete } from '../standing.mjs';
import { row, times } from '../table.mjs';

/** One round can differ from the next by 15 %. */
export const rounds = 3;

const BUILT = 'First run on fresh hosts';
const CACHED = 'First run with cached builds';

/** The longest chain of the job: each proxy installs a compiler and compiles one source. Nothing is installed or joined. */
const CHAIN = `import { definePlaybook, parallel } from 'ts-play';
import { haproxySource } from 'ts-play/roles/haproxy-build';
import { keepalivedSource } from 'ts-play/roles/keepalived-build';
export default definePlaybook({
  plays: parallel(
    { name: 'haproxy', hosts: 'proxies', become: true, roles: [haproxySource()] },
    { name: 'keepalived', hosts: 'proxies', become: true, roles: [keepalivedSource()] },
  ),
});
`;

/** The job on new hosts: with Ansible, with ts-play, and with ts-play when the builds are cached. */
export async function firstRun({ lab, peerLab, temp, rounds: count, peers, say }) {
  // Nothing else may run at the same time.
  await peerLab.down();
  const ansible = new Ansible(lab, temp);
  // The state after the first round: the builds and the compiled playbook are cached.
  const warm = () => cacheOr(join(temp, 'cache'));
  const chain = join(temp, 'chain.ts');
  await writeFile(chain, CHAIN);

  const onFreshHosts = (what, run) => async () => {
    await lab.fresh();
    const { ms, changed } = await run();
    if (changed === 0) throw new Error(`${what} changed nothing on fresh hosts`);
    await assertComplete(lab);
    say(`first run: ${what} ${Math.round(ms / 1000)} s`);
    return ms;
  };
  const took = await alternate(
    {
      ansible: onFreshHosts('Ansible', async () => {
        await ansible.forget();
        const result = await ansible.play();
        await ansible.forget();
        return result;
      }),
      built: paired(
        BUILT,
        onFreshHosts('ts-play, which builds', async () => {
          const cold = await mkdtemp(join(temp, 'cold-'));
          const result = await play(lab, cold);
          // The next contestant uses the builds of this one.
          if (existsSync(warm())) await rm(cold, { recursive: true });
          else await rename(cold, warm());
          return result;
        }),
        { needsWarmUp: false },
      ),
      chain: async () => {
        await lab.fresh();
        const { ms } = await play(lab, await mkdtemp(join(temp, 'chain-')), chain);
        say(`first run: only the builds ${Math.round(ms / 1000)} s`);
        return ms;
      },
      cached: paired(
        CACHED,
        onFreshHosts('ts-play, build cached', () => play(lab, warm())),
        { needsWarmUp: false },
      ),
    },
    count,
  );
  const against = `${peers.Ansible}: ${times(took.ansible)}`;
  const compare = (what, own, target) =>
    row({
      what,
      measured: times(own),
      against,
      figure: ratio(took.ansible, own),
      bound: 'least',
      target,
      unit: '× faster',
    });
  return [
    compare(BUILT, took.built, 2.5),
    row({
      what: 'First run, compared with its compilation alone',
      measured: times(took.built),
      against: `only installing the compilers and compiling both sources: ${times(took.chain)}`,
      figure: ratio(took.built, took.chain),
      bound: 'most',
      target: 1.25,
      unit: '×',
    }),
    compare(CACHED, took.cached, 7),
  ];
}
