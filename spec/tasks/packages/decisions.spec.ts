import assert from 'node:assert/strict';
import { describeChange } from '../../../lib/run/converge/outcome.ts';
import { IMPOSSIBLE } from '../../../lib/tasks/packages/managers/manager.ts';
import { type PackageWant, packages } from '../../../lib/tasks/packages/package.ts';
import { packageLists } from '../../../lib/tasks/packages/package-lists.ts';
import { assessed, decides } from '../../support/decisions.ts';

describe('what packages decides', () => {
  const task = (want: Partial<PackageWant>) => packages({ names: 'curl', ...want });
  const APT = 'manager|apt';
  const has = (status = 'installed', selected = 'install') =>
    `${APT}\ncurl|amd64|${status}|ok|7|dpkg|${selected}`;
  const [AUTO, STALE] = ['\nPackage: curl\nArchitecture: amd64\nAuto-Installed: 1', '\nlists|stale'];
  const newer = `${has()}\ncurl:\n  Installed: 7\n  Candidate: 8`;
  const [gone, latest] = [{ state: 'absent' }, { state: 'latest' }] as const;

  decides(task, [
    ['refuses to enable repositories of apt', { enableRepositories: ['a'] }, APT, /apt can't choose/],
    ['refuses to disable them', { disableRepositories: ['a'] }, APT, /apt can't choose/],
    ['lets dnf do both', { ...gone, enableRepositories: ['a'], removeConflicts: true }, 'manager|dnf', ''],
    ['refuses to remove conflicts with yum', { removeConflicts: true }, 'manager|yum', /yum can't/],
    ['takes yum otherwise', gone, 'manager|yum', ''],
    ['removes a package', gone, has(), 'package curl 7 → absent'],
    ['removes half of one', gone, has('unpacked'), 'package curl half installed → absent'],
    ['leaves the configuration of a removed one', gone, has('config-files'), ''],
    [
      'purges it, and names the files',
      { ...gone, purge: true },
      `${has('config-files')}\nconffile|curl|/etc/curlrc`,
      'configuration of curl purged; file /etc/curlrc → removed',
    ],
    ['has nothing to purge', { ...gone, purge: true }, has('not-installed'), ''],
    ['refuses a release with dnf', { targetRelease: 'next' }, 'manager|dnf', /no target release/],
    ['installs a package', {}, APT, 'package curl absent → present'],
    ['completes half of one', { version: '8' }, has('unpacked'), 'package curl half installed → 8'],
    ['keeps the wanted version', { version: '7' }, has(), ''],
    ['replaces another version', { version: '8' }, has(), 'package curl 7 → 8'],
    ['does not upgrade unasked', { updateCache: true }, newer + STALE, ''],
    ['upgrades for latest', latest, newer + STALE, 'package curl 7 → 8'],
    ['leaves the latest', { ...latest, updateCache: true }, has(), ''],
    ['uses the current lists before a refresh', latest, has(), '', () => [packageLists()]],
    [
      'refuses an unknown release',
      { ...latest, targetRelease: 'x' },
      `${has()}\npolicy|failed`,
      /no release x/,
    ],
    ['refreshes old lists', { ...latest, updateCache: true }, has() + STALE, 'package lists old → fresh'],
    ['protects a dependency from autoremove', {}, has() + AUTO, 'mark of curl automatic → manual'],
    ['leaves its mark if asked to', { markManual: false }, has() + AUTO, ''],
    ['leaves the mark of a held one', {}, has('installed', 'hold') + AUTO, ''],
    ['holds a package', { hold: true }, has() + AUTO, 'hold of curl off → on'],
    ['keeps a hold', { hold: true }, has('installed', 'hold'), ''],
    ['releases a package', { hold: false }, has('installed', 'hold'), 'hold of curl on → off'],
  ]);

  it('purges only what is absent', () => assert.throws(() => task({ purge: true }), /purge needs state/));

  /** The further changes, if the simulation removes curl and git. */
  function others(
    want: Partial<PackageWant>,
    stdout: string,
    earlier: readonly Partial<PackageWant>[] = [],
    code = 0,
  ) {
    const own = assessed(task(want), stdout, earlier.map(task));
    const all = own
      .consequences?.()
      ?.parse({ code, stdout: 'Remv curl [7]\nRemv git [2]', stderr: 'no way' });
    return all?.changes.slice(own.changes.length).map(describeChange).join('; ');
  }
  const GIT = 'package git 2 → absent';

  it('names the other packages that go', () => {
    assert.equal(others({ ...gone, names: ['curl', 'vim'] }, has()), GIT);
    assert.equal(others({ ...gone, names: 'curl:amd64' }, has()), GIT);
    assert.equal(others({ names: ['curl', 'vim'] }, has()), `package curl 7 → absent; ${GIT}`);
  });

  it('leaves out those that an earlier task removes', () => {
    const [removed, installed] = [{ ...gone, names: 'git' }, { names: 'git' }];
    assert.equal(others(gone, has(), [installed, installed, removed]), '');
    assert.equal(others(gone, has(), [removed, installed]), GIT);
  });

  it('simulates nothing for a hold', () => assert.equal(others({ hold: true }, has()), undefined));

  it('fails if the manager refuses, unless an earlier task may change that', () => {
    assert.throws(() => others(gone, has(), [], IMPOSSIBLE), /apt rejects the change: no way/);
    assert.equal(others(gone, has(), [{ names: 'vim' }], IMPOSSIBLE), GIT);
  });
});
