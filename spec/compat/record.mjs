// @ts-check
// `node spec/compat/record.mjs COMMIT` stores a release's journals, plans, cached facts, undo records and migration records.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { buildRelease } from './release.mjs';

const [commit] = process.argv.slice(2);
assert.ok(commit, 'usage: node spec/compat/record.mjs COMMIT');
await prepareClone({ specs: true });
/** @type {typeof import('./site.ts')} */
const { FIXTURES, Site, succeeded } = await import('./site.ts');

const release = buildRelease(commit);
const folder = join(FIXTURES, commit);
mkdirSync(folder, { recursive: true });
recordRuns();
recordUndo();
await recordFacts();
await recordMigrations();

function recordRuns() {
  const site = new Site();
  const keep = (/** @type {string} */ name) =>
    cpSync(site.path(name), join(folder, 'stored', name), { recursive: true });
  site.reset();
  const failed = site.inside('steps.ts -i hosts.yml', release);
  assert.equal(failed.code, 2, failed.stdout + failed.stderr);
  keep('state');
  site.reset();
  succeeded(site.inside('plan site.ts -i hosts.yml -o plan.json', release));
  keep('plan.json');
  site.resetMore();
  succeeded(site.inside('plan more.ts -i more.yml -o more.json', release));
  keep('more.json');
  site.resetSystem();
  succeeded(site.shell('. ./types.sh; ts_play plan types.mjs -i types.yml -o types.json', release));
  keep('types.json');
  site.dispose();
}

/** Archives the host after a run with undo records, and during `confirmed`. Git would lose the modes and times that undo compares. */
function recordUndo() {
  const site = new Site();
  site.resetSystem();
  succeeded(site.shell(`ts_play undo.ts -i hosts.yml; ${Site.SNAPSHOT} state`, release));
  cpSync(site.path('snapshot.tar.gz'), join(folder, 'undo.tar.gz'));
  site.resetSystem();
  site.write({ 'snapshot.sh': Site.SNAPSHOT });
  succeeded(site.inside('confirmed.ts -i hosts.yml', release));
  cpSync(site.path('snapshot.tar.gz'), join(folder, 'confirmed.tar.gz'));
  site.dispose();
}

/** The release makes the text of migration.json: for each stage of blue-green, and for a migration in place. */
async function recordMigrations() {
  const load = (/** @type {string} */ path) => import(join(release, 'dist/roles', path));
  const { progressStored } = await load('domain/migration/progress/progress.js');
  const { CONTINUE_IN_PLACE } = await load('domain/migration/progress/unfinished.js');
  const { enter } = await load('operations/rabbit-blue-green/stage.js');
  const { NEW } = await load('operations/rabbit-blue-green/inventory.js');
  mkdirSync(join(folder, 'migrations'), { recursive: true });
  /** @type {(name: string, task: import('../../lib/index.ts').Task) => void} */
  const store = (name, task) => {
    const text = task.assess({ code: 0, stdout: '', stderr: '' }, []).after?.()?.state;
    writeFileSync(join(folder, 'migrations', `${name}.json`), `${text}\n`);
  };
  /** @type {unknown} */
  let reached;
  const context = {
    group: (/** @type {string} */ name) =>
      [2, 1].map((n) => ({ name: `${name === NEW ? 'green' : 'blue'}${n}` })),
    received: async () => reached,
    handOff: (/** @type {unknown} */ _, /** @type {unknown} */ progress) => {
      reached = progress;
    },
  };
  for (const details of [
    { stage: 'preparing', classic: ['jobs'] },
    { stage: 'holding', heldAt: new Date().toISOString() },
    { stage: 'switching' },
    { stage: 'moved' },
  ]) {
    const layout = await enter(context, details);
    store(details.stage, typeof layout === 'function' ? layout({ name: 'green1' })[0] : layout[1]);
  }
  const progress = {
    way: 'migrate-queues',
    startedAt: new Date().toISOString(),
    serial: 2,
    phase: 'at the virtual host shop, 2 of 3',
    next: CONTINUE_IN_PLACE,
    details: null,
  };
  store('in-place', progressStored({ progress }));
}

/** The release writes the cache. The values are examples, so that they say nothing about this machine. */
async function recordFacts() {
  const { factsCache } = await import(join(release, 'dist/lib/adhoc/facts-cache.js'));
  const { loadInventory } = await import(join(release, 'dist/bundle/index.js'));
  const { hosts } = await loadInventory(join(FIXTURES, '53eb2831/project/hosts.yml'));
  const eth0 = {
    name: 'eth0',
    mac: '00:00:5e:00:53:01',
    mtu: 1500,
    isUp: true,
    addresses: ['192.0.2.11/24'],
  };
  await factsCache(join(folder, 'stored/cache'), 0).write(hosts.get('web'), {
    hostname: 'web',
    os: { id: 'debian', name: 'Debian GNU/Linux 12', version: '12', codename: 'bookworm', like: [] },
    kernel: '6.1.0',
    arch: 'x86_64',
    cpu: { count: 4, model: 'Example' },
    memory: { total: 2 ** 32, available: 2 ** 31, swap: 0 },
    disks: [
      { mount: '/', device: '/dev/sda1', type: 'ext4', size: 2 ** 34, used: 2 ** 33, available: 2 ** 33 },
    ],
    network: { address: '192.0.2.11', gateway: '192.0.2.1', addresses: ['192.0.2.11'], interfaces: [eth0] },
    serviceManager: 'systemd',
    packageManager: 'apt',
    uptime: 3600,
  });
}
