import assert from 'node:assert/strict';
import { directory, file, link, permissions, type Task } from '../../../../lib/index.ts';
import { sequenceCandidates } from '../../../../lib/run/converge/groups/members.ts';
import { type Entry, TaskList } from '../../../../lib/run/converge/task-list.ts';

function sequenceLength(...tasks: readonly Task[]): number {
  const list = new TaskList(tasks, { selected: () => true, progressOf: () => ({}) as Entry['progress'] });
  return sequenceCandidates(list, 0).length;
}

const write = (path: string) => file({ path, content: 'text' });

describe('the members of a series', () => {
  it('include unrelated paths in one directory', () => {
    assert.equal(sequenceLength(directory({ path: '/srv/app' }), write('/srv/app.conf'), write('/srv/b')), 3);
  });

  it('end before a second task for the same path', () => {
    assert.equal(sequenceLength(write('/srv/a'), permissions({ path: '/srv/a', mode: '0600' })), 1);
  });

  for (const child of ['/srv/app/file', '/srv/app/nested/file'])
    it(`never include both /srv/app and ${child}`, () => {
      for (const parent of [directory({ path: '/srv/app' }), link({ path: '/srv/app', to: 'release' })]) {
        assert.equal(sequenceLength(parent, write('/srv/other'), write(child)), 2);
        assert.equal(sequenceLength(write(child), write('/srv/other'), parent), 2);
      }
    });
});
