// @ts-check
// `node spec/compat/record.mjs COMMIT` writes the fixtures of a release: its API, and its plan, journal and facts cache.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { buildRelease } from './release.mjs';

const [commit] = process.argv.slice(2);
assert.ok(commit, 'usage: node spec/compat/record.mjs COMMIT');
await prepareClone({ specs: true });
const compiled = new URL('../../dist/spec/compat/', import.meta.url);
/** @type {typeof import('./site.ts')} */
const { FIXTURES, Site } = await import(`${compiled}site.js`);
/** @type {typeof import('./surface.ts')} */
const { surfaceOf, surfaceText } = await import(`${compiled}surface.js`);

const release = buildRelease(commit);
const folder = join(FIXTURES, commit);
const surface = await surfaceOf(release);
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, 'api.txt'), surfaceText(surface));

if ('command ts-play plan' in surface) {
  const site = new Site();
  site.reset();
  const failed = site.inside('steps.ts -i hosts.yml', release);
  assert.equal(failed.code, 2, failed.stdout + failed.stderr);
  cpSync(site.path('state'), join(folder, 'stored/state'), { recursive: true });
  site.reset();
  const planned = site.inside('plan site.ts -i hosts.yml -o plan.json', release);
  assert.equal(planned.code, 0, planned.stdout + planned.stderr);
  cpSync(site.path('plan.json'), join(folder, 'stored/plan.json'));
  site.dispose();
  await recordFacts();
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
