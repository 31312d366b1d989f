import assert from 'node:assert/strict';
import { makeAuthor } from '../../lib/host/lease/apply-record.ts';
import { summarizeUnderway } from '../../lib/host/lease/busy.ts';

describe('the summary of the processes that a run waits for @ci', () => {
  it('names three processes and counts the rest', () => {
    const author = makeAuthor('site.ts');
    const found = [1, 2, 3, 4, 5].map((pid) => ({ ...author, pid, group: pid, isAbandoned: false }));
    assert.match(summarizeUnderway(found), /process 3 on the host and 2 more$/);
  });

  it('adds no count to exactly three processes', () => {
    const author = makeAuthor('site.ts');
    const found = [1, 2, 3].map((pid) => ({ ...author, pid, group: pid, isAbandoned: false }));
    assert.match(summarizeUnderway(found), /process 3 on the host$/);
  });
});
