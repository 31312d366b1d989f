// @ts-check
// `node spec/compat/record-unfinished.mjs COMMIT` archives a host and its journals after a release's failed runs and rollbacks.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { buildRelease } from './release.mjs';

const [commit = ''] = process.argv.slice(2);
assert.ok(commit, 'usage: node spec/compat/record-unfinished.mjs COMMIT');
await prepareClone({ specs: true });
/** @type {typeof import('./site.ts')} */
const { FIXTURES, Site, succeeded } = await import('./site.ts');

const release = buildRelease(commit);
const site = new Site();
try {
  recordRollout();
  recordRetry();
  recordBuilds();
} finally {
  site.dispose();
}

/** A handler with `oneAtATime` fails after a task with `once`. The plan has an `unknown` task. */
function recordRollout() {
  const rollout = 'rollout.mjs -i rollout.yml';
  site.resetSystem();
  succeeded(site.shell('. ./static.sh; touch slow'));
  fail(`${rollout} -l a,b,c`, /restart a/);
  succeeded(site.inside(`plan ${rollout} -l d -o plan.json`, release));
  archive('rollout', 'state plan.json');
}

/** A failed update is rolled back, and then succeeds. */
function recordRetry() {
  site.restore(commit, 'compose-failed');
  succeeded(site.inside('undo --yes', release));
  succeeded(site.inside('deploy.mjs -i hosts.yml -e release=3', release));
  archive('compose-retried', 'state');
}

/** Archives the host after two deployments, and again after a rollback whose handler fails. */
function recordBuilds() {
  site.resetSystem();
  site.write({ 'host/docker.json': JSON.stringify({ clock: 0, images: {}, containers: {} }) });
  for (const version of [1, 2])
    succeeded(site.inside(`build.mjs -i hosts.yml -e release=${version}`, release));
  archive('built', 'state');
  site.write({ 'host/hook': 'false\n' });
  fail('undo --yes', /reload web/);
  archive('built-undo-failed', 'state');
}

/** @type {(line: string, reason: RegExp) => void} */
function fail(line, reason) {
  const { code, stdout, stderr } = site.inside(line, release);
  assert.equal(code, 2, stdout + stderr);
  assert.match(stdout + stderr, reason);
}

/** @type {(name: import('./site.ts').Snapshot, paths: string) => void} */
function archive(name, paths) {
  succeeded(site.shell(`${Site.SNAPSHOT} ${paths}`));
  cpSync(site.path('snapshot.tar.gz'), join(FIXTURES, commit, `${name}.tar.gz`));
}
