// The runs of a project from `init` that record-projects.mjs records and strict.spec.ts compares.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { RunEvent } from '../../lib/index.ts';
import { FIXTURES, Site } from './site.ts';

// The archives share most files, so the second is clearly the next release of the first.
const TWO_ARCHIVES = `for VERSION in 1 2; do
  mkdir $VERSION
  for name in main.js util.js view.js style.css only-$VERSION.js; do echo $VERSION >$VERSION/$name; done
  tar -cf app-$VERSION.tar -C $VERSION .
  play
done`;
const RESUMED = 'play || touch ../out/ready; ts_play resume >events';
const emptied = (flags = '') => `(cd ..; . ./team.sh); play; VERSION=2; play ${flags}`;

/** The shell code of each case. `play` runs the playbook of that name in fixtures/strict/cases.mjs, and the last run is compared. */
export const CASES: Readonly<Record<string, string>> = {
  'own-playbook': 'ts_play site.ts -e greeting_path=/srv/out/greeting --output json >events',

  // `strict: true` lets these runs continue, and `strict: 2` stops them.
  'failed-play': 'play',
  'unreachable-play': 'play',
  'failed-fact': 'play',
  'partial-map': 'play',
  'guessed-mode': `touch ../out/old-credential ../out/old-template
echo '{{ secrets.mysql_root }}' >root.j2
echo '{ db_password: Zx81-kq77-Tt0p, snmp_community: monitoring, secrets: { mysql_root: Zq8-w71KKp02 } }' >group_vars/all.yml
(umask 077; echo example-password >password)
ts_play vault encrypt group_vars/all.yml --vault-password-file password
play --vault-password-file password`,
  'archive-without-series': TWO_ARCHIVES,
  'edited-download': `{ "$node" ../server.mjs & } | read -r _
for version in 1 2; do echo version=$version >app-$version.conf; done
play; echo edited >>../out/conf; VERSION=2; play`,

  // `strict: 3` stops these runs, or skips the repeated action.
  'failed-guard': 'play',
  'failed-turn': 'play',
  'unshared-result': 'play',
  'repeated-once': RESUMED,

  // `strict: 4` stops these runs.
  'failed-guard-part': 'play',
  'unconfirmed-removal': emptied(),

  // These runs declare what they intend.
  'allowed-guard-part': 'play',
  'confirmed-removal': emptied('--confirm-removal files'),
  'allowed-removal': emptied(),
  'allowed-query': 'play',
  'allowed-play': 'play',
  'expected-exit-code': 'play',
  'allowed-key': 'play',
  'archive-that-keeps-files': TWO_ARCHIVES,
  'expected-guard-code': 'play',
  'allowed-turn': 'play',
  'shared-result': 'play',
  'allowed-repeat': RESUMED,

  // All levels stop these runs.
  'unknown-group': 'play',
  'unset-secret': 'play',
  'unused-extra-var': 'play -e nobody_reads=this',
  'failed-once': 'play',
  'incomplete-query': 'play',
};

/** What a run did, without the wording of its messages. */
export interface Result {
  readonly exitCode: number | null;
  readonly outcomes: readonly string[];
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  /** The name, mode and content of each file on the host. */
  readonly files: readonly string[];
}

/** Runs a case in the project that the release's `init` wrote, with the package in `root`. */
export function resultOf(name: string, release: string, root?: string): Result {
  const site = new Site();
  try {
    site.resetSystem();
    mkdirSync(site.path('out'));
    execFileSync('tar', [
      '--no-same-owner',
      '-xzf',
      join(FIXTURES, release, 'init.tar.gz'),
      '-C',
      site.folder,
    ]);
    cpSync(join(FIXTURES, 'strict'), site.path('project'), { recursive: true });
    const { code, stderr } = site.shell(
      `cd project; export CASE=${name} VERSION=1; : >events
play() { TS_PLAY_TYPE_CHECK=false ts_play cases.mjs -i cases.yml --output json "$@" >events; }
${CASES[name]}`,
      root,
    );
    const events = (site.read('project/events').match(/.+/g) ?? []).map((line): RunEvent => JSON.parse(line));
    const recap = events.at(-1);
    assert.ok(recap?.type === 'recap', stderr);
    const codes = (all: readonly { readonly code?: string | undefined }[]) =>
      [...new Set(all.flatMap((each) => each.code ?? []))].sort();
    const mode = (file: string) => (statSync(site.path(`out/${file}`)).mode & 0o777).toString(8);
    return {
      exitCode: code,
      outcomes: Object.entries(recap.hosts)
        .map(([host, { outcome }]) => `${host} ${outcome}`)
        .sort(),
      errors: codes(recap.errors ?? []),
      warnings: codes(events.filter((event) => event.type === 'warning')),
      files: readdirSync(site.path('out'))
        .filter((file) => !file.startsWith('.'))
        .sort()
        .map((file) => `${file} ${mode(file)} ${site.read(`out/${file}`)}`),
    };
  } finally {
    site.dispose();
  }
}
