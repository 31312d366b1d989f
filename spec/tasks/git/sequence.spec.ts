import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { type GitWant, git } from '../../../lib/index.ts';
import { FIRST_COMMIT, makeRemote } from '../../support/git-remote.ts';
import { emptyFolder, runHere } from '../../support/local-contract.ts';

describe('adjacent git tasks @ci', () => {
  const root = emptyFolder();
  const repo = `${root}/remote`;
  beforeEach(() => execFileSync('sh', ['-ec', makeRemote(repo).reveal()]));

  async function play(...wants: readonly Partial<GitWant>[]) {
    const { tasks, hosts } = await runHere(
      wants.map((want, i) => git({ repo, path: `${root}/${i}`, ...want })),
    );
    const texts = wants.map(
      (_, i) => existsSync(`${root}/${i}/f`) && readFileSync(`${root}/${i}/f`, 'utf8').trim(),
    );
    return { tasks, texts, trips: hosts['here']?.roundTrips };
  }

  it('clone and move in one round trip', async () => {
    const cloned = await play({}, { ref: 'v1' }, { ref: FIRST_COMMIT }, { update: false }, { ref: 'next' });
    assert.deepEqual([cloned.texts, cloned.trips], [['2', '1', '1', '2', '3'], 2]);
    const moved = await play({ ref: 'next' }, { ref: 'next', force: true }, { ref: 'main' });
    assert.deepEqual([moved.texts, moved.trips], [['3', '3', '2'], 2]);
  }).timeout('1m');

  it('name the local file that a forced checkout overwrites', async () => {
    await play({}, {});
    writeFileSync(`${root}/1/new`, 'local');
    const add = 'echo 4 >new; git add new; git -c user.name=t -c user.email=t@example.org commit -qm new';
    execFileSync('sh', ['-ec', add], { cwd: repo });
    const { tasks } = await play({}, { force: true });
    assert.equal(tasks[1]?.changes.at(-1)?.from, 'new');
  }).timeout('1m');

  it('stop at a failure', async () => {
    const { tasks, texts } = await play({}, { ref: 'f'.repeat(40) }, {});
    assert.equal(tasks.map(({ status }) => status).join(' '), 'changed failed skipped');
    assert.deepEqual(texts, ['2', false, false]);
  }).timeout('1m');
});
