import assert from 'node:assert/strict';
import { fetchFile, file, sh } from '../../../lib/index.ts';
import { emptyFolder, meetContract, runHere, statuses } from '../../support/local-contract.ts';

describe('fetchFile @ci', () => {
  const root = emptyFolder();
  const [path, to] = [`${root}/f`, `${root}/saved/f`];
  const tasks = fetchFile({ path, to });

  meetContract(root, [
    {
      title: 'saves all bytes, privately',
      given: sh`head -c 2000000 /dev/urandom >${path}`,
      tasks,
      shows: [sh`cmp ${path} ${to}; stat -c %a ${to}`, '600'],
      changes: [`content ${root}/saved*`],
    },
    { title: 'needs the file', tasks, refused: /doesn't exist/ },
    {
      title: 'accepts a missing optional file',
      tasks: fetchFile({ path, to, optional: true }),
      reports: /^$/,
    },
    { title: 'refuses a directory', given: sh`mkdir ${path}`, tasks, refused: /not a regular file/ },
  ]);

  it('follows an earlier change, which check mode does not guess', async () => {
    await runHere([file({ path, content: 'a' }), tasks]);
    const again = [file({ path, content: 'b' }), tasks];
    assert.deepEqual(await statuses(again, true), ['would change', 'unknown']);
    assert.deepEqual(await statuses(again), ['changed', 'changed']);
  });

  it('lets no host overwrite the copy of another', async () => {
    const result = await runHere([fetchFile({ path: '/etc/passwd', to })], { hosts: 'a, b' });
    assert.match(result.tasks.map(({ error }) => error?.what).join(), /would both be saved/);
  });
});
