import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { file, line, replace, sh } from '../../../../lib/index.ts';
import { eachWorld } from '../../../features/undo/world.ts';
import { statuses } from '../../../support/local-contract.ts';

describe('a file in /proc', () => {
  const world = eachWorld();
  let child: ChildProcess;
  let path: string;
  const content = '00000001\n';
  beforeEach(() => {
    child = spawn('sleep', ['120']);
    path = `/proc/${child.pid}/coredump_filter`;
  });
  afterEach(() => child.kill());

  function throughLink() {
    world().sh(`ln -s ${path} link`);
    return file({ path: world().at('link'), content });
  }

  for (const [name, task] of Object.entries({
    file: () => file({ path, content }),
    line: () => line({ path, match: /^\w+$/, line: content.trim() }),
    replace: () => replace({ path, match: /\w+/, with: content.trim() }),
    'file through a symbolic link': throughLink,
  }))
    it(`is written in place by ${name}`, async () => {
      assert.deepEqual([await statuses([task()]), readFileSync(path, 'utf8')], [['changed'], content]);
    });

  for (const [reason, want, error] of [
    ['the kernel rejects the content', { content: 'text\n' }, /Invalid argument/],
    ['validate fails', { content, validate: () => sh`false` }, /failed its check/],
  ] as const)
    it(`keeps its value if ${reason}`, async () => {
      const before = readFileSync(path, 'utf8');
      assert.match((await world().play([file({ path, ...want })])).said, error);
      assert.equal(readFileSync(path, 'utf8'), before);
    });

  it('is named by undo, which has no record of it', async () => {
    await world().change([file({ path, content })]);
    assert.match((await world().undo()).said, /can't roll back "file \/proc/);
  });
});
