// @ts-check
// `node spec/compat/record-compose.mjs COMMIT` archives a release's records of a Compose project.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { buildRelease } from './release.mjs';

const [commit = ''] = process.argv.slice(2);
assert.ok(commit, 'usage: node spec/compat/record-compose.mjs COMMIT');
await prepareClone({ specs: true });
/** @type {typeof import('./site.ts')} */
const { FIXTURES, Site, succeeded } = await import('./site.ts');

const release = buildRelease(commit);
const directory = join(FIXTURES, commit);
const site = new Site();
try {
  recordCompose();
  recordHooks();
} finally {
  site.dispose();
}

/** Archives the host after two deployments with a plan for the third, and again after a failed update. */
function recordCompose() {
  const deploy = 'deploy.mjs -i hosts.yml -e release';
  resetDocker();
  for (const line of [`${deploy}=1`, `${deploy}=2`, `plan ${deploy}=3 -o plan.json`])
    succeeded(site.inside(line, release));
  archive('compose', 'state plan.json');
  const { stdout, stderr } = site.inside(`${deploy}=bad`, release);
  assert.match(stdout + stderr, /service web is unhealthy/);
  archive('compose-failed', 'state');
}

function recordHooks() {
  resetDocker();
  succeeded(site.inside('hooks.mjs -i hosts.yml', release));
  archive('hooks', 'state');
}

function resetDocker() {
  site.resetSystem();
  site.write({ 'host/docker.json': JSON.stringify({ clock: 0, images: {}, containers: {} }) });
}

/** @type {(name: import('./site.ts').Snapshot, paths: string) => void} */
function archive(name, paths) {
  succeeded(site.shell(`${Site.SNAPSHOT} ${paths}`));
  cpSync(site.path('snapshot.tar.gz'), join(directory, `${name}.tar.gz`));
}
