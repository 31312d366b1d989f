import assert from 'node:assert/strict';
import { directory, file, link, permissions, type Task } from '../../../../lib/index.ts';
import { sequenceCandidates } from '../../../../lib/run/converge/groups/members.ts';
import { type Entry, TaskList } from '../../../../lib/run/converge/task-list.ts';

function overlaps(...tasks: readonly Task[]): readonly boolean[] {
  const list = new TaskList(tasks, { selected: () => true, progressOf: () => ({}) as Entry['progress'] });
  return sequenceCandidates(list, 0).map((each) => each.overlaps);
}

const write = (path: string) => file({ path, content: 'text' });

describe('the members of a series', () => {
  it('share a record with a directory, whether they are beside it or in it', () => {
    const tasks = [directory({ path: '/srv/app' }), write('/srv/app.conf'), write('/srv/app/a/b')];
    assert.deepEqual(overlaps(...tasks), [false, false, false]);
  });

  it('begin a record at a second task for the same path', () => {
    assert.deepEqual(overlaps(write('/srv/a'), permissions({ path: '/srv/a', mode: '0600' })), [false, true]);
  });

  for (const child of ['/srv/app/file', '/srv/app/nested/file']) {
    const current = link({ path: '/srv/app', to: 'release' });
    it(`begin one record at ${child}, after a link above it`, () => {
      assert.deepEqual(overlaps(current, write(child), write('/srv/app/other')), [false, true, false]);
    });

    it(`begin a record at a parent, after ${child}`, () => {
      for (const parent of [directory({ path: '/srv/app' }), current])
        assert.deepEqual(overlaps(write(child), write('/srv/other'), parent), [false, false, true]);
    });
  }
});
