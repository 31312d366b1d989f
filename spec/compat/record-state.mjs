// @ts-check
// `node spec/compat/record-state.mjs COMMIT` archives a release's records of `pruned`, former users and groups, shared results
// and stored handlers.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { buildRelease } from './release.mjs';

const [commit = ''] = process.argv.slice(2);
assert.ok(commit, 'usage: node spec/compat/record-state.mjs COMMIT');
await prepareClone({ specs: true });
/** @type {typeof import('./site.ts')} */
const { FIXTURES, Site, succeeded } = await import('./site.ts');

const ACCOUNTS = 'system/etc/passwd system/etc/shadow system/etc/group system/etc/login.defs';
const release = buildRelease(commit);
const site = new Site();
try {
  recordTeam();
  recordJoin();
  recordCrew();
  recordPorts();
} finally {
  site.dispose();
}

/** The block creates two accounts, and then removes the account with the higher uid. */
function recordTeam() {
  site.resetSystem();
  site.write({ 'system/etc/login.defs': 'USERGROUPS_ENAB yes\n', 'host/keys': '', 'host/jobs': '' });
  const runs = 'for PEOPLE in bob,eve bob; do export PEOPLE; ts_play team.mjs -i hosts.yml; done';
  succeeded(site.shell(`. ./team.sh; ${runs}; rm host/log`, release));
  archive('team', ACCOUNTS);
}

/** The block records its origin and a user's group, and then removes another group. */
function recordCrew() {
  site.resetSystem();
  site.write({ 'system/etc/login.defs': 'USERGROUPS_ENAB no\n' });
  const runs = 'for TEAMS in dev,qa dev; do export TEAMS; ts_play crew.mjs -i hosts.yml; done';
  succeeded(site.shell(`. ./team.sh; export MEMBER_OF=dev; ${runs}`, release));
  archive('crew', ACCOUNTS);
}

/** Each of two runs adds a firewall rule and a file to the block. */
function recordPorts() {
  site.resetSystem();
  const runs = 'for PORTS in 8080 8080,9090; do export PORTS; ts_play ports.mjs -i hosts.yml; done';
  succeeded(site.shell(`. ./team.sh; ${runs}`, release));
  archive('ports', 'state');
}

/** One run fails after a task with a shared result, and another run fails in its handler. */
function recordJoin() {
  site.resetSystem();
  for (const hosts of ['a,b', 'c']) {
    const { code, stdout, stderr } = site.inside(`join.mjs -i rollout.yml -l ${hosts}`, release);
    assert.equal(code, 2, stdout + stderr);
  }
  archive('join', 'state');
}

/** @type {(name: import('./site.ts').Snapshot, paths: string) => void} */
function archive(name, paths) {
  succeeded(site.shell(`${Site.SNAPSHOT} ${paths}`));
  cpSync(site.path('snapshot.tar.gz'), join(FIXTURES, commit, `${name}.tar.gz`));
}
